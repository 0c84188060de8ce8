package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"

	"github.com/parley-chat/parley/internal/test/programtest"
)

// condaPrefix is where programs from conda-forge go. The Makefile puts its bin directory in PATH.
const condaPrefix = ".tools/conda"

// install installs what it can of the programs for a target and for make test-all. It fails only if the target can't
// do without one that is still missing. Each of the other programs is checked by the tests that need it.
func install(target string) error {
	wanted := slices.DeleteFunc(slices.Clone(programtest.Programs), func(p programtest.Program) bool {
		return (p.Only != "" && !isRequired(p, target)) || p.Find() != ""
	})
	for _, installer := range []func([]programtest.Program) error{installDebian, installNPM, installConda} {
		if err := installer(wanted); err != nil {
			fmt.Fprintln(os.Stderr, "installation failed:", err)
		}
	}

	var missing []error
	for _, p := range wanted {
		if isRequired(p, target) && p.Find() == "" {
			missing = append(missing, fmt.Errorf("missing: %s (%s)", p, p.InstallHint()))
		}
	}
	return errors.Join(missing...)
}

func isRequired(p programtest.Program, target string) bool {
	return slices.Contains(strings.Fields(p.Only), target) || (p.Only == "" && target == "gate")
}

// packagesOf returns the packages that one field of some programs names.
func packagesOf(programs []programtest.Program, field func(programtest.Program) string) (packages []string) {
	for _, p := range programs {
		packages = append(packages, strings.Fields(field(p))...)
	}
	slices.Sort(packages)
	return slices.Compact(packages)
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

func isInPath(program string) bool {
	_, err := exec.LookPath(program)
	return err == nil
}

// debianPackages returns the packages of those programs that are new enough in a version of Debian, such as 12.11.
// Testing and Ubuntu have a name instead of a number, and count as new.
func debianPackages(programs []programtest.Program, version string) []string {
	major, _, _ := strings.Cut(version, ".")
	release, err := strconv.Atoi(major)
	return packagesOf(programs, func(p programtest.Program) string {
		if version == "" || (err == nil && release < p.DebianSince) {
			return ""
		}
		return p.Debian
	})
}

func installDebian(programs []programtest.Program) error {
	version, _ := os.ReadFile("/etc/debian_version") // other systems have none
	packages := debianPackages(programs, string(version))
	if len(packages) == 0 || os.Geteuid() != 0 {
		return nil
	}

	fmt.Fprintln(os.Stderr, "installing", strings.Join(packages, " "))
	if err := command("apt-get", "update", "-qq").Run(); err != nil {
		return fmt.Errorf("apt-get update: %w", err)
	}
	cmd := command("apt-get", append([]string{"install", "-y", "-qq", "--no-install-recommends"}, packages...)...)
	cmd.Env = append(os.Environ(), "DEBIAN_FRONTEND=noninteractive", "RUNLEVEL=1") // RUNLEVEL: start no services
	return cmd.Run()
}

func installNPM(programs []programtest.Program) error {
	if !isInPath("npm") {
		return nil
	}
	for _, dir := range packagesOf(programs, func(p programtest.Program) string { return p.NPM }) {
		fmt.Fprintln(os.Stderr, "npm ci in", dir)
		cmd := command("npm", "--prefix", dir, "ci", "--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund")
		if err := cmd.Run(); err != nil {
			return fmt.Errorf("npm ci in %s: %w", dir, err)
		}
	}
	return nil
}

func installConda(programs []programtest.Program) error {
	packages := packagesOf(programs, func(p programtest.Program) string { return p.Conda })
	if len(packages) == 0 || !isInPath("micromamba") {
		return nil
	}
	fmt.Fprintln(os.Stderr, "installing", strings.Join(packages, " "), "in", condaPrefix)
	verb := "create"
	if exists(condaPrefix + "/conda-meta") {
		verb = "install"
	}
	args := []string{verb, "--yes", "--quiet", "--prefix", "./" + condaPrefix, "--channel", "conda-forge"}
	return command("micromamba", append(args, packages...)...).Run()
}
