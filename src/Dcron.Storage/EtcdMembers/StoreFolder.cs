namespace Dcron.Storage.EtcdMembers;

/// <summary>The files of the node's etcd member, in the <c>store</c> subdirectory of the data directory.</summary>
public sealed class StoreFolder(string dataDir)
{
    public string Root { get; } = Path.Combine(dataDir, "store");

    /// <summary>The certificate and key of the store's CA, identical on all scheduler nodes.</summary>
    public string CaFile => GetPath("authority.pem");

    /// <summary>The CA certificate without its key, as etcd requires.</summary>
    public string TrustedCaFile => GetPath("trusted.pem");

    /// <summary>This node's certificate and key in one file, so that a renewal is one rename.</summary>
    public string MemberCertificateFile => GetPath("member.pem");

    public string MembersFile => GetPath("members.json");

    public string EtcdDataDirectory => GetPath("data");

    public string DatabaseFile => Path.Combine(EtcdDataDirectory, "member", "snap", "db");

    public string SnapshotsDirectory => GetPath("snapshots");

    public string LogFile => GetPath("etcd.log");

    public string PidFile => GetPath("etcd.pid");

    /// <summary>Whether etcd has a write-ahead log, which identifies its cluster.</summary>
    public bool HasEtcdData => Directory.Exists(Path.Combine(EtcdDataDirectory, "member", "wal"));

    public ClientCertificateCache CertificateCache { get; } = new();

    // Unlike a file created by PrivateFile, this file inherits the directory's access rules on Windows.
    public static FileStream CreatePrivateFile(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.ReadWrite };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        return new FileStream(path, options);
    }

    /// <summary>Only this user can access the written file.</summary>
    public static void WriteFileAtomically(string path, string text)
    {
        using var file = CreatePrivateFile(path + ".new");
        file.Write(Encoding.UTF8.GetBytes(text));
        AtomicFile.Commit(file, path + ".new", path);
    }

    /// <summary>Renames the etcd data directory before deleting it, so that a crash cannot leave partial data that etcd
    /// would start from.</summary>
    public void DiscardEtcdData()
    {
        var discarded = EtcdDataDirectory + ".discarded";
        if (Directory.Exists(discarded))
            Directory.Delete(discarded, recursive: true);
        if (!Directory.Exists(EtcdDataDirectory))
            return;
        Directory.Move(EtcdDataDirectory, discarded);
        Directory.Delete(discarded, recursive: true);
    }

    /// <exception cref="StartException">The directory was not created by init or join, or belongs to another
    /// user.</exception>
    public void EnsureInitialized()
    {
        if (File.Exists(CaFile) && File.Exists(MembersFile))
            return;
        throw new StartException(
            NodeExitCode.ConfigurationError,
            $"{ManagedEtcdKeys.EnabledKey} is on, but authority.pem or members.json in {Root} is missing or not readable by user '{Environment.UserName}'. "
                + "These files are created by 'dcrond init --store etcd', 'dcrond join' and 'dcron store copy'. "
                + "To restore a lost cluster, run 'dcrond store recover --snapshot FILE'."
        );
    }

    /// <summary>Prevents another dcrond from using this member.</summary>
    /// <exception cref="StartException">Another process holds the lock.</exception>
    public IDisposable AcquireLock()
    {
        EnsureInitialized();
        try
        {
            PrivateFile.CreateIfMissing(GetPath("lock"));
            return new FileStream(GetPath("lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException e)
        {
            var message = $"Cannot lock {Root}: {e.Message} If the node is running, stop it first.";
            throw new StartException(NodeExitCode.StoreUnavailable, message, e);
        }
    }

    private string GetPath(string name) => Path.Combine(Root, name);
}
