using System.Text;
using Dcron.Runners.Platform;

namespace Dcron.Storage.EtcdMembers;

/// <summary>What a node keeps for its member of etcd, in <c>store</c> of its data folder.</summary>
public sealed class StoreFolder(string dataDir)
{
    private const UnixFileMode Own = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public string Root { get; } = Path.Combine(dataDir, "store");

    /// <summary>Certificate and key of the store's authority; the same on all scheduler nodes.</summary>
    public string Authority => In("authority.pem");

    /// <summary>The authority's certificate alone, as etcd wants it.</summary>
    public string Trusted => In("trusted.pem");

    /// <summary>This node's certificate and key in one file, so that a renewal is one rename.</summary>
    public string Certificate => In("member.pem");

    public string Members => In("members.json");

    public string Data => In("data");

    public string Database => Path.Combine(Data, "member", "snap", "db");

    public string Snapshots => In("snapshots");

    public string Log => In("etcd.log");

    public string Pid => In("etcd.pid");

    /// <summary>Whether etcd knows by itself of which cluster it is a member.</summary>
    public bool HasData => Directory.Exists(Path.Combine(Data, "member", "wal"));

    public ClientCertificateCache ClientCertificate { get; } = new();

    public static void Create(string folder)
    {
        if (OperatingSystem.IsWindows()) PrivateAccess.CreateFolder(folder);
        else Directory.CreateDirectory(folder, Own | UnixFileMode.UserExecute);
    }

    public static FileStream CreateFile(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.ReadWrite };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = Own;
        return new FileStream(path, options);
    }

    /// <summary>All of it or nothing, for this user alone.</summary>
    public static void Write(string path, string text)
    {
        using (var file = CreateFile(path + ".new"))
        {
            file.Write(Encoding.UTF8.GetBytes(text));
            file.Flush(flushToDisk: true);
        }

        File.Move(path + ".new", path, overwrite: true);
    }

    /// <summary>Renames first, so that a crash cannot leave a partial copy that etcd would start from.</summary>
    public void DiscardData()
    {
        var discarded = Data + ".discarded";
        if (Directory.Exists(discarded)) Directory.Delete(discarded, recursive: true);
        if (!Directory.Exists(Data)) return;
        Directory.Move(Data, discarded);
        Directory.Delete(discarded, recursive: true);
    }

    /// <exception cref="StartException">Neither init nor join has made it, or it is another user's.</exception>
    public void Require()
    {
        if (File.Exists(Authority) && File.Exists(Members)) return;
        throw new StartException(
            NodeExitCode.Configuration,
            $"{ManagedEtcdKeys.RunKey} is on, but authority.pem or members.json in {Root} is missing or not readable by user '{Environment.UserName}'. "
            + "These files are created by 'dcrond init --store etcd', 'dcrond join' and 'dcron store copy'. "
            + "To restore a lost cluster, run 'dcrond store recover --snapshot FILE'.");
    }

    /// <summary>Keeps every other dcrond away from this member.</summary>
    /// <exception cref="StartException">Another has it.</exception>
    public IDisposable Lock()
    {
        Require();
        try
        {
            PrivateFile.CreateIfMissing(In("lock"));
            return new FileStream(In("lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException e)
        {
            throw new StartException(NodeExitCode.Store, $"Cannot lock {Root}: {e.Message} If the node is running, stop it first.", e);
        }
    }

    private string In(string name) => Path.Combine(Root, name);
}
