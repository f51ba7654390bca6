using Dcron.Core.Connectors;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Grpc.Reflection.V1Alpha;

namespace Dcron.Connectors.Protobuf;

/// <summary>Fetches a method's descriptor by server reflection.</summary>
internal sealed class ServerSchema(RawCalls calls)
{
    private const int MaxFiles = 1000;

    // Both versions use the same messages. v1alpha is tried first, because proxies and access rules set up for Dkron
    // allow it.
    private readonly Queue<string> versions = new(["v1alpha", "v1"]);
    private readonly Dictionary<string, FileDescriptorProto> received = [];
    private readonly HashSet<string> visited = [];
    private readonly List<ByteString> filesInDependencyOrder = [];
    private readonly List<string> missingFiles = [];

    /// <param name="anyTypes">The types of the request's Any values, which the service's file need not import.</param>
    public async Task<(MethodDescriptor Method, TypeRegistry Types)> FindAsync(
        string service,
        string method,
        IEnumerable<string> anyTypes
    )
    {
        foreach (var symbol in anyTypes.Prepend(service).Distinct())
            await SendReflectionRequestAsync(new ServerReflectionRequest { FileContainingSymbol = symbol });
        foreach (var name in received.Keys.ToList())
            await AddFileAsync(name);
        var files = Build();
        if (files.SelectMany(file => file.Services).FirstOrDefault(one => one.FullName == service) is not { } found)
        {
            var listed = (await SendReflectionRequestAsync(new ServerReflectionRequest { ListServices = "*" }))
                .ListServicesResponse
                ?.Service
                ?? [];
            throw NotFound($"the server has no service '{service}'", listed.Select(one => one.Name));
        }

        return found.FindMethodByName(method) is { } described
            ? (described, TypeRegistry.FromFiles(files.Concat(WellKnown.Files)))
            : throw NotFound($"{service} has no method '{method}'", found.Methods.Select(one => one.Name));
    }

    private static ConnectorException NotFound(string what, IEnumerable<string> known) =>
        new($"not sent: work.url: {what}; it has {string.Join(", ", known)}");

    // Requests cannot set extensions, and option extensions need descriptor.proto, which the server may omit.
    private static void RemoveExtensions(IEnumerable<DescriptorProto> messages)
    {
        foreach (var message in messages)
        {
            message.Extension.Clear();
            RemoveExtensions(message.NestedType);
        }
    }

    private IReadOnlyList<FileDescriptor> Build()
    {
        try
        {
            return FileDescriptor.BuildFromByteStrings(filesInDependencyOrder);
        }
        catch (DescriptorValidationException fault) when (missingFiles.Count > 0)
        {
            throw new ConnectorException(
                $"not sent: the server's reflection lacks the imported file '{string.Join("', '", missingFiles)}': {fault.Message}"
            );
        }
    }

    private async Task AddFileAsync(string name)
    {
        if (!visited.Add(name))
            return;
        if (visited.Count > MaxFiles)
            throw new ConnectorException($"not sent: the server describes the service by more than {MaxFiles} files");
        if (!received.ContainsKey(name))
            await SendReflectionRequestAsync(new ServerReflectionRequest { FileByFilename = name });
        if (!received.TryGetValue(name, out var file))
        {
            // Servers often omit imports that only define options. Use an empty file: building fails if one of its
            // types is needed.
            missingFiles.Add(name);
            file = new FileDescriptorProto { Name = name };
        }

        foreach (var import in file.Dependency)
            await AddFileAsync(import);
        file.Extension.Clear();
        RemoveExtensions(file.MessageType);
        filesInDependencyOrder.Add(file.ToByteString());
    }

    private async Task<ServerReflectionResponse> SendReflectionRequestAsync(ServerReflectionRequest request)
    {
        for (; versions.TryPeek(out var version); versions.Dequeue())
        {
            var response = new ServerReflectionResponse();
            var status = await calls.CallAsync(
                $"grpc.reflection.{version}.ServerReflection",
                "ServerReflectionInfo",
                [request.ToByteArray()],
                answer => response = ServerReflectionResponse.Parser.ParseFrom(answer)
            );
            if (status.StatusCode == StatusCode.Unimplemented)
                continue;
            if (status.StatusCode is not (StatusCode.OK or StatusCode.NotFound))
                throw new ConnectorException(
                    $"not sent: the server's reflection answers {status.StatusCode}: {status.Detail}"
                );
            foreach (
                var file in (response.FileDescriptorResponse?.FileDescriptorProto ?? []).Select(
                    FileDescriptorProto.Parser.ParseFrom
                )
            )
                received.TryAdd(file.Name, file);
            return response;
        }

        throw new ConnectorException(
            "not sent: the server offers no reflection, by which the node learns what the method takes; switch it on there"
        );
    }
}
