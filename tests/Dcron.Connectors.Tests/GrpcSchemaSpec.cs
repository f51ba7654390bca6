using System.Text.Json;
using Dcron.Connectors.Protobuf;
using Dcron.Connectors.Tests.Servers;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using static Google.Protobuf.Reflection.FieldDescriptorProto.Types;

namespace Dcron.Connectors.Tests;

/// <summary>Schemas with wrapper types, delimited fields, or imports that the server cannot supply.</summary>
public sealed class GrpcSchemaSpec(GrpcServer server)
{
    [Theory]
    [InlineData("""{"account":1234567890123456789}""", """{"account":"1234567890123456789"}""")]
    [InlineData("""{"serials":[18446744073709551615,"7",0]}""", """{"serials":["18446744073709551615","7","0"]}""")]
    [InlineData("""{"account":0,"stamp":null}""", """{"account":"0"}""")]
    [InlineData("""{"stamp":"AQ"}""", """{"stamp":"AQ=="}""")]
    [InlineData("""{"stamp":"-_8"}""", """{"stamp":"+/8="}""")]
    [InlineData("""{"nothing":null}""", """{"nothing":null}""")]
    [InlineData("""{"extras":[{}]}""", """{"extras":[{}]}""")]
    [InlineData(
        """{"extras":[{"@type":"x/google.protobuf.Int64Value","value":9007199254740993}]}""",
        """{"extras":[{"@type":"x/google.protobuf.Int64Value","value":"9007199254740993"}]}"""
    )]
    public async Task Well_known_types_round_trip(string body, string echo) =>
        Assert.Equal(
            echo + "\n",
            await Attempt.AssertSucceedsAsync(
                new
                {
                    kind = "grpc",
                    url = $"{server.Url}/Echo",
                    body,
                }
            )
        );

    [Fact]
    public Task A_wrapper_type_rejects_a_value_invalid_for_its_underlying_type() =>
        Attempt.AssertFailsAsync(
            new
            {
                kind = "grpc",
                url = $"{server.Url}/Echo",
                body = """{"account":1.5}""",
            },
            "work.body.account must be a whole number"
        );

    [Fact]
    public void Delimited_fields_are_written_and_read_as_groups()
    {
        const string json = """{"children":[{"children":[{}],"id":1},{"id":2}],"id":3}""";
        // In this protobuf message, each group of field 16 starts with the tag bytes 83 01 and ends with 84 01.
        var wire = Convert.FromHexString("8301" + "83018401" + "0801" + "8401" + "8301" + "0802" + "8401" + "0803");
        var node = DelimitedNode();

        Assert.Equal(wire, new JsonToProtobuf(TypeRegistry.Empty).Encode(node, JsonElement.Parse(json), "body"));
        Assert.Equal(json, new ProtobufToJson(TypeRegistry.Empty).Format(node, wire));
        Assert.Contains(
            "cannot be shown",
            new ProtobufToJson(TypeRegistry.Empty).Format(node, wire[..4]),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("validate/validate.proto")]
    [InlineData("google/protobuf/descriptor.proto")]
    public async Task A_missing_import_that_no_type_needs_is_skipped(string file) =>
        Assert.Equal("{\"i32\":1}\n", await Attempt.AssertSucceedsAsync(WorkWithMissingImport(file)));

    [Fact]
    public Task A_missing_import_that_a_type_needs_is_named_in_the_error() =>
        Attempt.AssertFailsAsync(
            WorkWithMissingImport("google/protobuf/any.proto"),
            "not sent: the server's reflection lacks the imported file 'google/protobuf/any.proto'"
        );

    private object WorkWithMissingImport(string file) =>
        new
        {
            kind = "grpc",
            url = $"{server.Url}/Echo",
            body = """{"i32":1}""",
            headers = new Dictionary<string, string> { ["missing-import"] = file },
        };

    private static MessageDescriptor DelimitedNode()
    {
        var id = new FieldDescriptorProto
        {
            Name = "id",
            Number = 1,
            Type = FieldDescriptorProto.Types.Type.Int32,
        };
        var children = new FieldDescriptorProto
        {
            Name = "children",
            Number = 16,
            Label = Label.Repeated,
            Type = FieldDescriptorProto.Types.Type.Message,
            TypeName = ".Node",
        };
        var file = new FileDescriptorProto
        {
            Name = "tree.proto",
            Syntax = "editions",
            Edition = Edition._2023,
            Options = new() { Features = new() { MessageEncoding = FeatureSet.Types.MessageEncoding.Delimited } },
            MessageType =
            {
                new DescriptorProto { Name = "Node", Field = { id, children } },
            },
        };
        return FileDescriptor.BuildFromByteStrings([file.ToByteString()])[0].MessageTypes[0];
    }
}
