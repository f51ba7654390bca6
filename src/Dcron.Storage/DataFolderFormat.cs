namespace Dcron.Storage;

/// <summary>
/// A release that leaves something in the data folder which this one would misread, or replace as damaged, first writes a higher number into
/// the file <c>format</c> there. A folder without that file is of format 1.
/// </summary>
public static class DataFolderFormat
{
    private const int Known = 1;

    /// <exception cref="StartException">It is of a newer release.</exception>
    public static void Check(string dataDir)
    {
        var path = Path.Combine(dataDir, "format");
        try
        {
            if (!File.Exists(path) || !int.TryParse(File.ReadLines(path).FirstOrDefault(), out var found) || found <= Known) return;
            throw new StartException(
                NodeExitCode.Store,
                $"The data directory {dataDir} has format {found}, written by a newer dcrond. This release supports format {Known} and has changed nothing. "
                + "Run the newer release, or use a different dcron.data-dir.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartException(NodeExitCode.Store, $"{path} cannot be read: {e.Message}", e);
        }
    }
}
