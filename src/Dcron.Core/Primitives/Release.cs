namespace Dcron.Core.Primitives;

public static class Release
{
    /// <summary>The product version, such as 0.3.0.</summary>
    public static string Version => typeof(Release).Assembly.GetName().Version!.ToString(fieldCount: 3);
}
