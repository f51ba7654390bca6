using Dcron.Runners.Platform;
using Dcron.Runners.Policy;

namespace Dcron.Runners.Output;

/// <summary>
/// A file that receives a copy of an attempt's output. The node checks its directory against the policy. The process
/// that creates it, possibly a shim without the policy, verifies that it is still the same directory.
/// </summary>
/// <param name="Folder">The directory as specified in the job.</param>
/// <param name="FullPath">The file's path, with symbolic links in <paramref name="Folder"/> unresolved.</param>
/// <param name="ResolvedFolder">The resolved directory at the time of the policy check.</param>
public sealed record OutputFile(JobId Job, string Folder, string FullPath, string ResolvedFolder)
{
    public const string LimitSettingKey = "dcron.executor.output-file-limit";

    /// <summary>Maximum bytes of output, or 0 for no limit.</summary>
    public long MaxBytes { get; init; }

    /// <inheritdoc cref="OutputCopy.BodyOnly"/>
    public bool HttpBodyOnly { get; init; }

    /// <inheritdoc cref="ExecutionPolicy.AreOutputFilesPrivate"/>
    public bool IsPrivate { get; init; }

    /// <inheritdoc cref="ExecutionPolicy.HidesOutputFilesUntilComplete"/>
    public bool IsHiddenUntilComplete { get; init; }

    /// <summary>The path while incomplete. Programs that collect <c>*.log</c> or visible files ignore it.</summary>
    internal string TemporaryPath =>
        Path.Combine(Path.GetDirectoryName(FullPath)!, $".{Path.GetFileNameWithoutExtension(FullPath)}.tmp");

    /// <summary>The file's owner, or null for the node's account.</summary>
    public (uint User, uint Group)? Owner { get; init; }

    /// <summary>Tests replace this to simulate a full, slow or hung disk.</summary>
    internal Action<FileStream, ReadOnlyMemory<byte>> WriteToStream { get; init; } =
        static (stream, bytes) => stream.Write(bytes.Span);

    /// <summary>Blocks on the file system and the account database.</summary>
    /// <exception cref="NotAllowedException"/>
    public static OutputFile ForAttempt(ArmedAttempt attempt, OutputCopy copy, ExecutionPolicy allow)
    {
        var folder = Path.GetFullPath(copy.Folder!);
        var real = RealPath.Resolve(folder);
        allow.CheckOutputFolder(attempt, real);
        var name = string.Concat(attempt.Id.ToString().Replace('/', '.').Split(Path.GetInvalidFileNameChars()));
        return new OutputFile(attempt.Id.Execution.Job, copy.Folder!, Path.Combine(folder, name + ".log"), real)
        {
            MaxBytes = allow.MaxOutputFileBytes,
            HttpBodyOnly = copy.BodyOnly,
            IsPrivate = allow.AreOutputFilesPrivate,
            IsHiddenUntilComplete = allow.HidesOutputFilesUntilComplete,
            Owner =
                allow.AreOutputFilesPrivate && attempt.Work is ShellWork { User: { } user } ? FindOwnerIds(user) : null,
        };
    }

    /// <inheritdoc cref="ForAttempt"/>
    internal static IReadOnlyList<OutputFile> AllForAttempt(ArmedAttempt attempt, ExecutionPolicy allow) =>
        [
            .. attempt
                .CopyOutput.Where(copy => copy.To == OutputPlace.File)
                .Select(copy => ForAttempt(attempt, copy, allow)),
        ];

    /// <summary>Blocks on the file system.</summary>
    /// <param name="path">Either <see cref="FullPath"/> or <see cref="TemporaryPath"/>.</param>
    internal FileStream Create(string path)
    {
        var folder = Path.GetDirectoryName(path)!;
        if (RealPath.Resolve(folder) != ResolvedFolder)
            throw CreateFolderReplacedException();
        Directory.CreateDirectory(folder);
        // Delete any existing entry first, because a job can predict this name and may have planted a symbolic link
        // there.
        File.Delete(path);
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Share = FileShare.Read | FileShare.Delete,
            BufferSize = 0,
        };
        if (IsPrivate && !OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var stream = new FileStream(path, options);
        try
        {
            // A job's process may have replaced the directory with a link since the check.
            if (!IsStreamAtPath(path, stream))
                throw CreateFolderReplacedException();
            var handle = (int)stream.SafeFileHandle.DangerousGetHandle();
            if (Owner is var (user, group) && LibC.fchown(handle, user, group) != 0)
                throw new IOException($"the owner of '{path}' cannot be changed to the user with ID {user}");
            return stream;
        }
        catch
        {
            stream.Dispose();
            throw;
        }
    }

    /// <summary>Whether the open file has this name in the checked directory. Ignores case, as some file systems
    /// do.</summary>
    internal bool IsStreamAtPath(string path, FileStream stream) =>
        File.Exists(path)
        && (
            SmallFile.GetRealPath(stream.SafeFileHandle) is not { } real
            || real.Equals(Path.Combine(ResolvedFolder, Path.GetFileName(path)), StringComparison.OrdinalIgnoreCase)
        );

    private IOException CreateFolderReplacedException() =>
        new($"the folder is no longer '{ResolvedFolder}', which the execution policy allowed");

    private static (uint User, uint Group)? FindOwnerIds(string user) =>
        !OperatingSystem.IsWindows() && Account.NodeIsRoot && Account.Find(user) is { } account
            ? (account.Uid, account.Gid)
            : null;
}

/// <summary>The result of writing an <see cref="OutputFile"/>.</summary>
/// <param name="Folder">The directory as specified in the job.</param>
/// <param name="Failure">Why the file is missing or incomplete, or null if it has the whole output.</param>
public sealed record OutputFileResult(string Folder, string FullPath, string? Failure);
