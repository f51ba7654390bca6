using Akka.Configuration;

namespace Akka.Persistence.Etcd.Tests.Contracts;

/// <summary>Runs the contract against Akka's file-based snapshot store, which serializes snapshots.</summary>
public sealed class LocalSnapshotSpec : SnapshotContract
{
    private readonly DirectoryInfo directory;

    public LocalSnapshotSpec(ITestOutputHelper output)
        : this(Directory.CreateTempSubdirectory("snapshots-"), output) { }

    private LocalSnapshotSpec(DirectoryInfo folder, ITestOutputHelper output)
        : base(Config(folder), output) => this.directory = folder;

    protected override void AfterAll()
    {
        base.AfterAll();
        directory.Delete(recursive: true);
    }

    private static Config Config(DirectoryInfo folder) =>
        ConfigurationFactory.ParseString(
            $$"""
            akka.persistence {
              publish-plugin-commands = on
              snapshot-store { plugin = "akka.persistence.snapshot-store.local", local.dir = "{{folder.FullName}}" }
            }
            akka.loglevel = WARNING
            """
        );
}
