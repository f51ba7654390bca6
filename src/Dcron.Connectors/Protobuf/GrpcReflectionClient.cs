using Dcron.Core.Connectors;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Reflection.V1Alpha;

namespace Dcron.Connectors.Protobuf;

/// <summary>Fetches a method's descriptor by server reflection.</summary>
internal sealed class GrpcReflectionClient(RawGrpcClient grpcCalls)
{
    private const int MaxDescriptorFiles = 1000;

    // Both versions use the same messages. v1alpha is tried first, because proxies and access rules set up for Dkron
    // allow it.
    private readonly Queue<string> reflectionApiVersions = new(["v1alpha", "v1"]);
    private readonly Dictionary<string, FileDescriptorProto> receivedFilesByName = [];
    private readonly HashSet<string> visitedFileNames = [];
    private readonly List<ByteString> filesInDependencyOrder = [];
    private readonly List<string> missingFiles = [];

    /// <param name="anyTypes">The types of the request's Any values, which the service's file need not import.</param>
    public async Task<(MethodDescriptor Method, TypeRegistry Types)> FindMethodAsync(
        string service,
        string method,
        IEnumerable<string> anyTypes
    )
    {
        foreach (var symbol in anyTypes.Prepend(service).Distinct())
            await SendReflectionRequestAsync(new ServerReflectionRequest { FileContainingSymbol = symbol });
        foreach (var name in receivedFilesByName.Keys.ToList())
            await AddFileWithImportsAsync(name);
        var files = BuildFileDescriptors();
        if (files.SelectMany(file => file.Services).FirstOrDefault(one => one.FullName == service) is not { } found)
        {
            var response = await SendReflectionRequestAsync(new ServerReflectionRequest { ListServices = "*" });
            var listed = response.ListServicesResponse?.Service ?? [];
            throw CreateNotFoundError($"the server has no service '{service}'", listed.Select(one => one.Name));
        }

        return found.FindMethodByName(method) is { } described
            ? (described, TypeRegistry.FromFiles(files.Concat(WellKnownTypeRegistry.FileDescriptors)))
            : throw CreateNotFoundError($"{service} has no method '{method}'", found.Methods.Select(one => one.Name));
    }

    private static ConnectorException CreateNotFoundError(string what, IEnumerable<string> known) =>
        new($"not sent: work.url: {what}; it has {string.Join(", ", known)}");

    // Extensions are removed because requests cannot set them, and because option extensions need descriptor.proto,
    // which the server may omit.
    private static void RemoveExtensions(IEnumerable<DescriptorProto> messages)
    {
        foreach (var message in messages)
        {
            message.Extension.Clear();
            RemoveExtensions(message.NestedType);
        }
    }

    private IReadOnlyList<FileDescriptor> BuildFileDescriptors()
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

    private async Task AddFileWithImportsAsync(string name)
    {
        if (!visitedFileNames.Add(name))
            return;
        if (visitedFileNames.Count > MaxDescriptorFiles)
            throw new ConnectorException(
                $"not sent: the server describes the service by more than {MaxDescriptorFiles} files"
            );
        if (!receivedFilesByName.ContainsKey(name))
            await SendReflectionRequestAsync(new ServerReflectionRequest { FileByFilename = name });
        if (!receivedFilesByName.TryGetValue(name, out var file))
        {
            // Servers often omit imports that only define options, so substitute an empty file. If one of its types is
            // needed after all, building the descriptors fails.
            missingFiles.Add(name);
            file = new FileDescriptorProto { Name = name };
        }

        foreach (var import in file.Dependency)
            await AddFileWithImportsAsync(import);
        file.Extension.Clear();
        RemoveExtensions(file.MessageType);
        filesInDependencyOrder.Add(file.ToByteString());
    }

    private async Task<ServerReflectionResponse> SendReflectionRequestAsync(ServerReflectionRequest request)
    {
        for (; reflectionApiVersions.TryPeek(out var version); reflectionApiVersions.Dequeue())
        {
            var response = new ServerReflectionResponse();
            var status = await grpcCalls.CallAsync(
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
            var descriptors = response.FileDescriptorResponse?.FileDescriptorProto ?? [];
            foreach (var file in descriptors.Select(FileDescriptorProto.Parser.ParseFrom))
                receivedFilesByName.TryAdd(file.Name, file);
            return response;
        }

        throw new ConnectorException(
            "not sent: the server offers no reflection, by which the node learns what the method takes; switch it on there"
        );
    }
}
