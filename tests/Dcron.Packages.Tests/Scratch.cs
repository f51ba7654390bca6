namespace Dcron.Packages.Tests;

/// <summary>An empty folder outside the repository, which goes with the test.</summary>
internal sealed class Scratch : IDisposable
{
    public string Folder { get; } = Directory.CreateTempSubdirectory("dcron-packages-").FullName;

    public string PathOf(string relative) => Path.Combine(Folder, relative);

    public void Dispose()
    {
        try
        {
            Directory.Delete(Folder, recursive: true);
        }
        catch (IOException)
        {
            // A process that was just killed may still write there. That says nothing about the product.
        }
    }
}
