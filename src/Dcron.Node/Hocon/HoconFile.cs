using Dcron.Core.Files;

namespace Dcron.Node.Hocon;

/// <summary>Reads a HOCON file, with the files that it includes, into settings.</summary>
internal sealed class HoconFile
{
    public const int MaxBytes = 4 << 20;

    private const int MaxIncludeDepth = 20;

    // Each file counts as at least this size, which also limits the number of files.
    private const int MinBytesPerFile = 4096;

    private readonly List<Assignment> assignments = [];
    private int remainingByteBudget = MaxBytes;

    public static string BundledConfigDirectory => Path.Combine(AppContext.BaseDirectory, "hocon");

    /// <param name="below">Lower configuration layers that the file's substitutions can refer to.</param>
    /// <exception cref="ConfigException">The file is missing or invalid.</exception>
    public static IReadOnlyList<Setting> Load(string file, Settings? below = null)
    {
        var path = FindFile(file, Environment.CurrentDirectory)
            ?? throw new ConfigException(
                $"--config {file}",
                $"file not found; tried {Path.GetFullPath(file)} and {Path.Combine(BundledConfigDirectory, file)}"
            );
        var reader = new HoconFile();
        return reader.ParseAndResolve(reader.ReadText(path), file, Path.GetDirectoryName(path)!, below);
    }

    /// <exception cref="ConfigException">The text is invalid.</exception>
    public static IReadOnlyList<Setting> ParseText(string text, string origin) =>
        new HoconFile().ParseAndResolve(FileText.NormalizeLineEndings(text), origin, Environment.CurrentDirectory);

    // No shell expands '~' in a configuration file. Unexpanded, it would create a directory named '~'.
    public static string ExpandToAbsolutePath(string path)
    {
        var inHome = path == "~" || path.StartsWith("~/", StringComparison.Ordinal);
        var expanded = inHome ? Environment.GetFolderPath(Environment.SpecialFolder.UserProfile) + path[1..] : path;
        return Path.GetFullPath(expanded);
    }

    public static IReadOnlyList<Setting> ReadResource(System.Reflection.Assembly assembly, string name)
    {
        using var stream = assembly.GetManifestResourceStream(name)
            ?? throw new InvalidOperationException($"{assembly.GetName().Name} has no resource {name}.");
        using var reader = new StreamReader(stream);
        return ParseText(reader.ReadToEnd(), name);
    }

    private static string? FindFile(string file, string folder) =>
        file.Contains('\0')
            ? null
            : Array.Find([Path.GetFullPath(file, folder), Path.GetFullPath(file, BundledConfigDirectory)], File.Exists);

    private IReadOnlyList<Setting> ParseAndResolve(string text, string origin, string folder, Settings? below = null)
    {
        ParseWithIncludes(text, origin, folder, section: "", depth: 0);
        return new HoconResolver(assignments, below ?? new Settings()).Resolve();
    }

    private void ParseWithIncludes(string text, string origin, string folder, string section, int depth)
    {
        new HoconParser(new HoconScanner(text, origin), section, assignments, Include).Parse();

        void Include(string file, string into, string position)
        {
            if (depth == MaxIncludeDepth)
                throw new ConfigException(
                    position,
                    $"includes are nested {MaxIncludeDepth} files deep: check whether a file includes itself"
                );
            var path = FindFile(file, folder)
                ?? throw new ConfigException(
                    position,
                    $"the included file was not found in {folder} or {BundledConfigDirectory}"
                );
            ParseWithIncludes(ReadText(path), file, Path.GetDirectoryName(path)!, into, depth + 1);
        }
    }

    private string ReadText(string path)
    {
        try
        {
            // Read in chunks, because a pipe or a device has no length to check first.
            using var file = File.OpenRead(path);
            using var bytes = new MemoryStream();
            var chunk = new byte[MinBytesPerFile];
            while (remainingByteBudget >= 0 && file.Read(chunk) is > 0 and var read)
            {
                bytes.Write(chunk, 0, read);
                remainingByteBudget -= read;
            }

            remainingByteBudget -= Math.Max(0, MinBytesPerFile - (int)bytes.Length);
            if (remainingByteBudget < 0)
                throw new ConfigException(path, $"a file and its includes may have at most {MaxBytes >> 20} MiB");
            return FileText.Decode(bytes.ToArray());
        }
        catch (UnreadableTextException e)
        {
            throw new ConfigException(path, e.Message);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ConfigException(path, "cannot be read: " + e.Message);
        }
    }
}
