"""Runs moto, with the calls and behavior of AWS that it lacks. The file CALLS gets a line for calls that tests count."""
import os
import re
import time
import uuid

import cbor2
from moto.acmpca.responses import ACMPCAResponse
from moto.autoscaling.responses import AutoScalingResponse
from moto.core.responses import ActionResult
from moto.dynamodb.responses import DynamoHandler
from moto.ec2.models.elastic_block_store import EBSBackend
from moto.ec2.models.launch_templates import LaunchTemplate
from moto.ec2.models.subnets import Subnet
from moto.ec2.models.vpcs import VPCBackend
from moto.ec2.responses import EC2Response
from moto.ec2.responses.vpc_peering_connections import DESCRIBE_VPC_PEERING_CONNECTIONS_RESPONSE
from moto.ec2.utils import parse_user_data
from moto.elbv2.models import ELBv2Backend
from moto.elbv2.responses import ELBV2Response
from moto.moto_server.werkzeug_app import DomainDispatcherApplication
from moto.rds.exceptions import RDSClientError
from moto.rds.models import DBInstance, DBParameterGroup, RDSBackend, rds_backends
from moto.rds.responses import RDSResponse
from moto.route53.models import Route53Backend
from moto.server import main
from moto.servicequotas.models import ServiceQuotasBackend
from moto.ssm.models import SimpleSystemManagerBackend
from werkzeug.serving import WSGIRequestHandler


def note(line):
    with open(os.environ["CALLS"], "a") as calls:
        print(line, file=calls)


def setting(name):
    """Returns the content of a file in HOME with which a test controls the emulator, or None."""
    try:
        with open(os.path.expanduser("~/" + name)) as file:
            return file.read()
    except FileNotFoundError:
        return None


def method_of(cls):
    """Adds the decorated function to a class, in place of any method with its name."""
    return lambda function: setattr(cls, function.__name__, function)


endpoints = {}


def endpoint_xml(id):
    endpoint = endpoints[id]
    tags = "".join(f"<item><key>{k}</key><value>{v}</value></item>" for k, v in endpoint["tags"].items())
    groups = "".join(f"<item>{group}</item>" for group in endpoint["groups"])
    return (
        f"<instanceConnectEndpointId>{id}</instanceConnectEndpointId><state>{endpoint['state']}</state>"
        f"<subnetId>{endpoint['subnet']}</subnetId><preserveClientIp>false</preserveClientIp>"
        f"<ipAddressType>ipv4</ipAddressType><securityGroupIdSet>{groups}</securityGroupIdSet><tagSet>{tags}</tagSet>"
    )


@method_of(EC2Response)
def create_instance_connect_endpoint(self):
    id = "eice-" + uuid.uuid4().hex[:17]
    endpoints[id] = {
        "state": "create-complete",
        "subnet": self._get_param("SubnetId"),
        "groups": self._get_param("SecurityGroupIds"),
        "tags": self._parse_tag_specification().get("instance-connect-endpoint", {}),
    }
    return f"<R><instanceConnectEndpoint>{endpoint_xml(id)}</instanceConnectEndpoint></R>"


@method_of(EC2Response)
def describe_instance_connect_endpoints(self):
    items = "".join(f"<item>{endpoint_xml(id)}</item>" for id in self._get_param("InstanceConnectEndpointIds"))
    return f"<R><instanceConnectEndpointSet>{items}</instanceConnectEndpointSet></R>"


@method_of(EC2Response)
def delete_instance_connect_endpoint(self):
    endpoints[self._get_param("InstanceConnectEndpointId")]["state"] = "delete-complete"
    return "<R/>"


@method_of(EC2Response)
def describe_vpc_peering_connections(self):
    """moto ignores the filters."""
    fields = {
        "requester-vpc-info.vpc-id": lambda peering: peering.vpc.id,
        "accepter-vpc-info.vpc-id": lambda peering: peering.peer_vpc.id,
        "status-code": lambda peering: peering._status.code,
    }
    found = self.ec2_backend.describe_vpc_peering_connections(self._get_param("VpcPeeringConnectionIds", []))
    for name, values in self._filters_from_querystring().items():
        found = [peering for peering in found if fields[name](peering) in values]
    return self.response_template(DESCRIBE_VPC_PEERING_CONNECTIONS_RESPONSE).render(vpc_pcxs=found)


# AWS takes the size of a root volume from the image.
EC2Response._validate_block_device_mapping = staticmethod(lambda mapping: mapping["Ebs"].setdefault("VolumeSize", 8))


@method_of(EBSBackend)
def create_volume(self, size=None, *args, create=EBSBackend.create_volume, **options):
    return create(self, size or (None if options.get("snapshot_id") else 8), *args, **options)


@method_of(Subnet)
def request_ip(self, ip, instance, request=Subnet.request_ip):
    """moto keeps the address of a terminated instance."""
    if getattr(self._subnet_ips.get(ip), "state", None) == "terminated":
        self.del_subnet_ip(ip)
    return request(self, ip, instance)


@method_of(SimpleSystemManagerBackend)
def get_parameter(self, name, get=SimpleSystemManagerBackend.get_parameter):
    """One of moto's images stands in for Debian's."""
    if name.startswith("/aws/service/debian/"):
        name = "/aws/service/ami-amazon-linux-latest/amzn2-ami-hvm-x86_64-gp2"
    return get(self, name)


@method_of(ELBv2Backend)
def modify_listener(self, arn, port, protocol, *args, modify=ELBv2Backend.modify_listener):
    """moto creates TLS listeners, but rejects that protocol in a change."""
    return modify(self, arn, port, None if protocol == "TLS" else protocol, *args)


@method_of(ELBV2Response)
def modify_listener(self, modify=ELBV2Response.modify_listener):
    """moto ignores a new ALPN policy."""
    [listener] = self.elbv2_backend.describe_listeners(None, [self._get_param("ListenerArn")])
    listener.alpn_policy = self._get_param("AlpnPolicy", listener.alpn_policy)
    return modify(self)


@method_of(LaunchTemplate)
def create_version(self, data, description, create=LaunchTemplate.create_version):
    """moto decodes the user data of a template's first version only, and can't launch instances from a later one."""
    if isinstance(data.get("UserData"), str):
        data["UserData"] = parse_user_data(data["UserData"])
    return create(self, data, description)


@method_of(AutoScalingResponse)
def start_instance_refresh(self):
    note("StartInstanceRefresh " + self._get_param("AutoScalingGroupName"))
    return "<R><StartInstanceRefreshResult><InstanceRefreshId>1</InstanceRefreshId></StartInstanceRefreshResult></R>"


@method_of(ACMPCAResponse)
def issue_certificate(self, issue=ACMPCAResponse.issue_certificate):
    note("IssueCertificate")
    return issue(self)


@method_of(DynamoHandler)
def delete_item(self, delete=DynamoHandler.delete_item):
    """Releasing a state lock takes as long as from another continent, so that Terraform prints a message about it."""
    time.sleep(0.5)
    return delete(self)


@method_of(ServiceQuotasBackend)
def get_service_quota(self, service_code, quota_code, get=ServiceQuotasBackend.get_service_quota):
    """moto lacks the quotas of EC2 and RDS: Elastic IPs, vCPUs and instances."""
    if service_code in ("ec2", "rds"):
        return {"Value": {"L-0263D0A3": 5.0, "L-1216C47A": 32.0, "L-7B6409FD": 40.0}[quota_code]}
    return get(self, service_code, quota_code)


@method_of(VPCBackend)
def create_vpc(self, *args, create=VPCBackend.create_vpc, **options):
    """While the file hold exists, the VPC is created, but the response is held back."""
    vpc = create(self, *args, **options)
    if setting("hold") is not None and not options.get("is_default"):
        note("Holding " + vpc.id)
        while setting("hold") is not None:
            time.sleep(0.1)
    return vpc


@method_of(Route53Backend)
def change_resource_record_sets(self, zone, changes, change=Route53Backend.change_resource_record_sets):
    """moto remembers that a deleted record was created, and refuses to create it again."""
    def key(entry):
        record = entry["ResourceRecordSet"]
        return record["Name"].strip("."), record["Type"], record.get("SetIdentifier")

    change(self, zone, changes)
    deleted = [key(entry) for entry in changes if entry["Action"] == "DELETE"]
    journal = self.get_hosted_zone(zone).rr_changes
    for gone in set(deleted) - {key(entry) for entry in changes if entry["Action"] != "DELETE"}:
        journal[:] = [entry for entry in journal if key(entry) != gone]


@method_of(DBInstance)
def __init__(self, *args, init=DBInstance.__init__, **options):
    """moto gives all instances the same resource ID, and has no replication of backups."""
    init(self, *args, **options)
    self.dbi_resource_id = "db-" + uuid.uuid4().hex[:26].upper()
    self.db_instance_automated_backups_replications = []


@method_of(RDSBackend)
def restore_db_instance_to_point_in_time(self, source, target, overrides):
    """moto can't restore an instance with a managed password. As in AWS, the copy has neither that nor protection."""
    kept = ("engine", "engine_version", "db_instance_class", "master_username", "allocated_storage", "storage_type",
            "storage_encrypted", "backup_retention_period")
    settings = {name: getattr(self.databases[source], name) for name in kept}
    return self.create_db_instance({**settings, **overrides, "db_instance_identifier": target})


@method_of(RDSResponse)
def describe_db_instances(self, describe=RDSResponse.describe_db_instances):
    """While the file creating exists, no instance is available yet."""
    for instance in self.backend.databases.values():
        instance.status = "available" if setting("creating") is None else "creating"
        if instance.status == "creating":
            note("Creating " + instance.db_instance_identifier)
    return describe(self)


@method_of(DBParameterGroup)
def update_parameters(self, parameters, update=DBParameterGroup.update_parameters):
    """moto doesn't say who has set a parameter, and the provider then ignores it."""
    update(self, [{**parameter, "Source": "user"} for parameter in parameters])


def source_of(request):
    """Returns the instance whose backups a request is about. It must be in another region."""
    _, _, _, region, account, _, name = request.params["SourceDBInstanceArn"].split(":")
    if region == request.region:
        raise RDSClientError("InvalidParameterValue", "Call this in the destination region.")
    return rds_backends[account][region].databases[name]


@method_of(RDSResponse)
def start_db_instance_automated_backups_replication(self):
    source = source_of(self)
    if source.db_instance_automated_backups_replications:
        raise RDSClientError("InvalidDBInstanceState", "The instance already replicates its backups.")
    if not self.params.get("KmsKeyId", "").startswith(f"arn:aws:kms:{self.region}:"):
        raise RDSClientError("InvalidParameterValue", "Encrypted instances require a valid KMS key ID.")
    copy = {"DBInstanceAutomatedBackupsArn": f"arn:aws:rds:{self.region}:{self.current_account}:auto-backup:ab-1"}
    source.db_instance_automated_backups_replications = [copy]
    return ActionResult({"DBInstanceAutomatedBackup": copy})


@method_of(RDSResponse)
def stop_db_instance_automated_backups_replication(self):
    copies = source_of(self).db_instance_automated_backups_replications
    if not any(f":{self.region}:" in copy["DBInstanceAutomatedBackupsArn"] for copy in copies):
        raise RDSClientError("InvalidDBInstanceState", "The instance is not replicating to the current region.")
    return ActionResult({"DBInstanceAutomatedBackup": copies.pop()})


@method_of(WSGIRequestHandler)
def send_response(self, *args, send=WSGIRequestHandler.send_response):
    """Buffers the headers, so that they arrive with the body. On a busy machine, the AWS SDK for Go can otherwise close
    the connection between the two, and retry a request that has succeeded. Terraform then runs into its own lock."""
    self.wfile = self.connection.makefile("wb")
    send(self, *args)


def is_down(environ):
    """The file down names an AWS region that has failed. The global services keep working."""
    scope = re.search(r"Credential=[^/]*/\d+/([^/]+)/([^/]+)/", environ.get("HTTP_AUTHORIZATION", ""))
    if not scope or scope[1] != setting("down") or scope[2] in ("iam", "route53"):
        return False
    note("Unavailable " + scope[2])
    return True


alarms = {}


@method_of(DomainDispatcherApplication)
def __call__(self, environ, start_response, dispatch=DomainDispatcherApplication.__call__):
    """The provider speaks CBOR to CloudWatch, and moto doesn't."""
    if is_down(environ):
        start_response("503 Service Unavailable", [("Connection", "close")])
        return [b""]
    if "GraniteService" not in environ["PATH_INFO"]:
        return dispatch(self, environ, start_response)
    call = environ["PATH_INFO"].split("/")[-1]
    request = cbor2.loads(environ["wsgi.input"].read(int(environ["CONTENT_LENGTH"])))
    response = {}
    if call == "PutMetricAlarm":
        name = request["AlarmName"]
        arn = "arn:aws:cloudwatch:us-east-1:123456789012:alarm:" + name
        alarms[name] = {"Tags": alarms.get(name, {}).get("Tags", []), **request, "AlarmArn": arn}
    elif call == "DescribeAlarms":
        response = {"MetricAlarms": [alarms[name] for name in request["AlarmNames"] if name in alarms]}
    elif call == "ListTagsForResource":
        response = {"Tags": alarms[request["ResourceARN"].split(":")[-1]]["Tags"]}
    elif call == "DeleteAlarms":
        for name in request["AlarmNames"]:
            del alarms[name]
    start_response("200 OK", [("smithy-protocol", "rpc-v2-cbor"), ("Content-Type", "application/cbor")])
    return [cbor2.dumps(response)]


main()
