namespace Dcron.Node.Spool;

/// <summary>
/// The users' crontabs and the rules for changing them. Used by the node, and by root's <c>crontab</c> command.
/// </summary>
/// <param name="accessRulesDirectory">The directory that contains <c>cron.allow</c> and <c>cron.deny</c>.</param>
[SupportedOSPlatform("linux")]
internal sealed class SpoolFolder(TimeProvider clock, string folder, string accessRulesDirectory = "/etc")
{
    public const UnixFileMode OwnerOnlyFileMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public CronFlavor Flavor { get; init; } = CronFlavor.Debian;

    /// <summary>Performs blocking file I/O.</summary>
    public SpoolMessage HandleRequest(Account owner, SpoolMessage request)
    {
        try
        {
            if (owner.Name is [] or ['.', ..] || owner.Name.Contains('/') || !IsUserAllowed(owner.Name))
                return new(SpoolCode.NotAllowed);
            var path = Path.Combine(folder, owner.Name);
            return request.Code switch
            {
                SpoolCode.CheckAccess => new(SpoolCode.Ok),
                SpoolCode.Read => Read(path),
                SpoolCode.Replace => Replace(path, owner, request.Content),
                SpoolCode.Remove => Remove(path),
                _ => new(
                    SpoolCode.Failed,
                    "the node does not know this request. Restart dcrond to complete its upgrade."
                ),
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var isQuery = request.Code is SpoolCode.CheckAccess or SpoolCode.Read;
            return new(isQuery ? SpoolCode.Unavailable : SpoolCode.Failed, e.Message);
        }
    }

    private bool IsUserAllowed(string user)
    {
        if (user == "root")
            return true;
        if (IsListedIn("cron.allow", user) is { } allowed)
            return allowed;
        return IsListedIn("cron.deny", user) is { } denied ? !denied : Flavor.AllowsAllUsersByDefault;
    }

    // Returns null if the file does not exist. An unreadable file throws, which denies all users.
    private bool? IsListedIn(string name, string user)
    {
        using var file = CrontabLibC.OpenUnlocked(Path.Combine(accessRulesDirectory, name));
        if (file is null)
            return null;
        using var reader = new StreamReader(new FileStream(file, FileAccess.Read));
        return reader.ReadToEnd().Split('\n').Contains(user);
    }

    private static SpoolMessage Read(string path) =>
        CrontabContent.Read(path) switch
        {
            null => new(SpoolCode.NoCrontab),
            { Length: > CrontabContent.MaxFileBytes } => throw new IOException(
                $"{path} exceeds {CrontabContent.MaxFileBytes} bytes. Install a shorter one."
            ),
            var file => new(SpoolCode.Ok, file),
        };

    private static SpoolMessage Remove(string path)
    {
        if (!File.Exists(path))
            return new(SpoolCode.NoCrontab);
        File.Delete(path);
        return new(SpoolCode.Ok);
    }

    private SpoolMessage Replace(string path, Account owner, byte[] content)
    {
        if (CrontabContent.WhyInvalid(content, "-", owner, Flavor) is { } problem)
            return new(SpoolCode.Failed, problem);

        // Both cron and the watcher ignore a name that starts with a dot.
        var temporary = Path.Combine(folder, $".tmp.{Guid.NewGuid():N}");
        try
        {
            var options = new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = OwnerOnlyFileMode,
            };
            using var file = new FileStream(temporary, options);
            File.SetUnixFileMode(file.SafeFileHandle, OwnerOnlyFileMode);
            var handle = (int)file.SafeFileHandle.DangerousGetHandle();
            if (Account.NodeIsRoot && LibC.fchown(handle, owner.Uid, CrontabLibC.FindGroupId("crontab") ?? 0) != 0)
                throw new IOException(
                    $"cannot make {owner.Name} the owner of a file in {folder}. Check the user's disk quota."
                );
            file.Write(Flavor.HidesSpoolHeader ? CrontabContent.WithHeader(content, clock.GetLocalNow()) : content);
            AtomicFile.Commit(file, temporary, path);
            return new(SpoolCode.Ok);
        }
        finally
        {
            File.Delete(temporary);
        }
    }
}
