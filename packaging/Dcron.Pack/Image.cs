using System.Text.Json;

namespace Dcron.Pack;

/// <summary>Writes an OCI image layout as one tar with two layers: the base from packaging/image/base.sh, and
/// Dcron.</summary>
internal static class Image
{
    private const string MediaTypePrefix = "application/vnd.oci.image.";

    /// <summary>Null if this machine cannot build an image.</summary>
    public static string? BuildablePlatform => File.Exists("/usr/bin/apt-get") ? Plan.HostLinuxPlatform : null;

    public static async Task WriteAsync(Plan plan, string architecture)
    {
        var work = Path.Combine(plan.WorkDirectory, "image");
        Directories.Recreate(work);
        await Programs.RunAsync("bash", "packaging/image/base.sh", work);
        Entry[] layers =
        [
            Entry.FromFile("base.tar", Path.Combine(work, "base.tar")),
            Tar.Write(
                Path.Combine(work, "dcron.tar"),
                [
                    .. Entry.FromDirectory("usr/lib/dcron", plan.GetLayoutDirectory(Plan.HostLinuxPlatform)),
                    Entry.CreateSymlink("usr/bin/dcron", "../lib/dcron/dcron"),
                    Entry.CreateSymlink("usr/bin/dcrond", "../lib/dcron/dcrond"),
                    Entry.FromScript("usr/bin/dcron-health", "image/dcron-health"),
                ]
            ),
        ];
        Tar.Write(
            plan.GetPackagePath($"dcron-{Plan.Version}-{Plan.HostLinuxPlatform}.oci.tar"),
            CreateLayout(plan, architecture, layers)
        );
        Directories.Delete(work);
    }

    private static Entry[] CreateLayout(Plan plan, string architecture, Entry[] layers)
    {
        var settings = File.ReadAllText("packaging/image/config.json")
            .Replace("@VERSION@", Plan.Version, StringComparison.Ordinal);
        var rootfs = new { type = "layers", diff_ids = layers.Select(layer => $"sha256:{layer.ComputeSha256()}") };
        var config = ToBlobEntry(
            CreateJsonEntry(
                "",
                new
                {
                    created = Entry.BuildTimestamp.UtcDateTime,
                    architecture,
                    os = "linux",
                    config = JsonElement.Parse(settings),
                    rootfs,
                }
            )
        );
        var packed = layers.Select(layer => ToBlobEntry(layer.ToGzipped(plan.Compression))).ToList();
        var manifest = ToBlobEntry(
            CreateJsonEntry(
                "",
                new
                {
                    schemaVersion = 2,
                    mediaType = MediaTypePrefix + "manifest.v1+json",
                    config = CreateDescriptor(config, "config.v1+json"),
                    layers = packed.Select(layer => CreateDescriptor(layer, "layer.v1.tar+gzip")),
                }
            )
        );
        // The name is fully qualified, because containerd does not expand short names, and so that it cannot resolve to
        // a third party's image.
        var named = CreateDescriptor(manifest, "manifest.v1+json");
        var name = $"localhost/dcron:{Plan.Version}";
        named["annotations"] = new Dictionary<string, string> { ["org.opencontainers.image.ref.name"] = name };
        return
        [
            CreateJsonEntry("oci-layout", new { imageLayoutVersion = "1.0.0" }),
            CreateJsonEntry(
                "index.json",
                new
                {
                    schemaVersion = 2,
                    mediaType = MediaTypePrefix + "index.v1+json",
                    manifests = new[] { named },
                }
            ),
            // 'docker load' reads this file when Docker does not store its images in containerd.
            CreateJsonEntry(
                "manifest.json",
                new[]
                {
                    new
                    {
                        Config = config.Name,
                        RepoTags = new[] { name },
                        Layers = packed.Select(layer => layer.Name),
                    },
                }
            ),
            manifest,
            config,
            .. packed,
        ];
    }

    private static Entry CreateJsonEntry(string name, object value) =>
        Entry.FromText(name, JsonSerializer.Serialize(value));

    private static Entry ToBlobEntry(Entry content) =>
        content with
        {
            Name = $"blobs/sha256/{content.ComputeSha256()}",
        };

    private static Dictionary<string, object> CreateDescriptor(Entry blob, string type) =>
        new()
        {
            ["mediaType"] = MediaTypePrefix + type,
            ["digest"] = $"sha256:{Path.GetFileName(blob.Name)}",
            ["size"] = blob.Length,
        };
}
