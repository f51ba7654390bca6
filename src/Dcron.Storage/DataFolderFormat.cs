namespace Dcron.Storage;

/// <summary>Guards against running on a newer release's data directory. A release that writes incompatible data first
/// raises the number in the <c>format</c> file. A directory without that file has format 1.</summary>
public static class DataFolderFormat
{
    private const int SupportedFormat = 1;

    /// <exception cref="StartException">The directory was written by a newer release.</exception>
    public static void EnsureSupported(string dataDir)
    {
        var path = Path.Combine(dataDir, "format");
        try
        {
            var firstLine = File.Exists(path) ? File.ReadLines(path).FirstOrDefault() : null;
            if (!int.TryParse(firstLine, out var found) || found <= SupportedFormat)
                return;
            throw new StartException(
                NodeExitCode.StoreUnavailable,
                $"The data directory {dataDir} has format {found}, written by a newer dcrond. This release supports format {SupportedFormat} and has changed nothing. "
                    + "Run the newer release, or use a different dcron.data-dir."
            );
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartException(NodeExitCode.StoreUnavailable, $"{path} cannot be read: {e.Message}", e);
        }
    }
}
