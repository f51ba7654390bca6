using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Grpc.Reflection;
using Grpc.Reflection.V1Alpha;

namespace Dcron.Connectors.Tests.Servers;

/// <summary>Server reflection that omits the imported file named in the <c>missing-import</c> header.</summary>
internal sealed class IncompleteReflection() : ReflectionServiceImpl(Payroll.Descriptor)
{
    public override Task ServerReflectionInfo(
        IAsyncStreamReader<ServerReflectionRequest> requestStream,
        IServerStreamWriter<ServerReflectionResponse> responseStream,
        ServerCallContext context
    ) =>
        base.ServerReflectionInfo(
            requestStream,
            context.RequestHeaders.GetValue("missing-import") is { } file
                ? new FileOmittingWriter(file, responseStream)
                : responseStream,
            context
        );

    private sealed class FileOmittingWriter(string missing, IServerStreamWriter<ServerReflectionResponse> inner)
        : IServerStreamWriter<ServerReflectionResponse>
    {
        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(ServerReflectionResponse message)
        {
            if (message.FileDescriptorResponse is not { } found)
                return inner.WriteAsync(message);
            var files = found
                .FileDescriptorProto.Select(FileDescriptorProto.Parser.ParseFrom)
                .Where(file => file.Name != missing)
                .ToList();
            foreach (var file in files.Where(file => file.Service.Count > 0))
            {
                if (!file.Dependency.Contains(missing))
                    file.Dependency.Add(missing);
                file.Extension.Add(
                    new FieldDescriptorProto
                    {
                        Name = "audited",
                        Number = 50_000,
                        Type = FieldDescriptorProto.Types.Type.Bool,
                        Extendee = ".google.protobuf.MethodOptions",
                    }
                );
            }

            return inner.WriteAsync(
                new()
                {
                    FileDescriptorResponse = new()
                    {
                        FileDescriptorProto = { files.Select(file => file.ToByteString()) },
                    },
                }
            );
        }
    }
}
