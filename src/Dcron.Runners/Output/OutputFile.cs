using Dcron.Core.Executions;
using Dcron.Core.Work;
using Dcron.Runners.Platform;
using Dcron.Runners.Policy;

namespace Dcron.Runners.Output;

/// <summary>
/// A file that an attempt's output is copied to. The node checks its folder against the policy. Its creator, possibly a shim
/// without the policy, verifies that it is in the folder that was checked.
/// </summary>
/// <param name="Folder">As the job names it.</param>
/// <param name="FullPath">Through the links in <paramref name="Folder"/>, if it has any.</param>
/// <param name="RealFolder">Where the folder was when the policy allowed it.</param>
public sealed record OutputFile(JobId Job, string Folder, string FullPath, string RealFolder)
{
    public const string LimitKey = "dcron.executor.output-file-limit";

    /// <summary>Bytes of output at most; 0: no limit.</summary>
    public long Limit { get; init; }

    /// <inheritdoc cref="OutputCopy.BodyOnly"/>
    public bool BodyOnly { get; init; }

    /// <inheritdoc cref="ExecutionPolicy.PrivateOutputFiles"/>
    public bool IsPrivate { get; init; }

    /// <inheritdoc cref="ExecutionPolicy.CompleteOutputFiles"/>
    public bool AppearsComplete { get; init; }

    /// <summary>Where it is written while it must not be seen. Programs that collect <c>*.log</c> or visible files ignore this name.</summary>
    internal string PartPath => Path.Combine(Path.GetDirectoryName(FullPath)!, $".{Path.GetFileNameWithoutExtension(FullPath)}.tmp");

    /// <summary>Null: the node's account.</summary>
    public (uint User, uint Group)? Owner { get; init; }

    /// <summary>Tests replace it with a disk that is full, slow or hung.</summary>
    internal Action<FileStream, ReadOnlyMemory<byte>> Write { get; init; } = static (stream, bytes) => stream.Write(bytes.Span);

    /// <summary>Blocks on the file system and the account database.</summary>
    /// <exception cref="NotAllowedException"/>
    public static OutputFile Of(ArmedAttempt attempt, OutputCopy copy, ExecutionPolicy allow)
    {
        var folder = Path.GetFullPath(copy.Folder!);
        var real = RealPath.Of(folder);
        allow.CheckOutputFolder(attempt, real);
        var name = string.Concat(attempt.Id.ToString().Replace('/', '.').Split(Path.GetInvalidFileNameChars()));
        return new OutputFile(attempt.Id.Execution.Job, copy.Folder!, Path.Combine(folder, name + ".log"), real)
        {
            Limit = allow.OutputFileLimit,
            BodyOnly = copy.BodyOnly,
            IsPrivate = allow.PrivateOutputFiles,
            AppearsComplete = allow.CompleteOutputFiles,
            Owner = allow.PrivateOutputFiles && attempt.Work is ShellWork { User: { } user } ? OwnerOf(user) : null,
        };
    }

    /// <inheritdoc cref="Of"/>
    internal static IReadOnlyList<OutputFile> AllOf(ArmedAttempt attempt, ExecutionPolicy allow) =>
        [.. attempt.CopyOutput.Where(copy => copy.To == OutputPlace.File).Select(copy => Of(attempt, copy, allow))];

    /// <summary>Blocks on the file system.</summary>
    /// <param name="path">Either <see cref="FullPath"/> or <see cref="PartPath"/>.</param>
    internal FileStream Create(string path)
    {
        var folder = Path.GetDirectoryName(path)!;
        if (RealPath.Of(folder) != RealFolder) throw FolderReplaced();
        Directory.CreateDirectory(folder);
        // A job knows this name, and may have left a link under it.
        File.Delete(path);
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, Share = FileShare.Read | FileShare.Delete, BufferSize = 0,
        };
        if (IsPrivate && !OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var stream = new FileStream(path, options);
        try
        {
            // A process of the job may have replaced the folder by a link in between.
            if (!IsAt(path, stream)) throw FolderReplaced();
            if (Owner is var (user, group) && LibC.fchown((int)stream.SafeFileHandle.DangerousGetHandle(), user, group) != 0)
                throw new IOException($"the owner of '{path}' cannot be changed to the user with ID {user}");
            return stream;
        }
        catch
        {
            stream.Dispose();
            throw;
        }
    }

    /// <summary>Whether the open file has this name in the checked folder. A file system that ignores case may report another spelling.</summary>
    internal bool IsAt(string path, FileStream stream) => File.Exists(path)
        && (SmallFile.PathOf(stream.SafeFileHandle) is not { } real
            || real.Equals(Path.Combine(RealFolder, Path.GetFileName(path)), StringComparison.OrdinalIgnoreCase));

    private IOException FolderReplaced() => new($"the folder is no longer '{RealFolder}', which the execution policy allowed");

    private static (uint User, uint Group)? OwnerOf(string user) =>
        !OperatingSystem.IsWindows() && Account.NodeIsRoot && Account.Find(user) is { } account ? (account.Uid, account.Gid) : null;
}

/// <summary>How the copy to an <see cref="OutputFile"/> ended.</summary>
/// <param name="Folder">As the job names it.</param>
/// <param name="Failure">Why the file is missing or incomplete; null: it has the whole output.</param>
public sealed record OutputFileResult(string Folder, string FullPath, string? Failure);
