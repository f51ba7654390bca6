namespace Dcron.Core.Work;

/// <summary>Looks up the text encodings of HTTP responses and programs, including Windows and East Asian code
/// pages.</summary>
public static class TextEncodings
{
    /// <summary>Returns null if the name is unknown.</summary>
    public static Encoding? Find(string name)
    {
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Encoding.GetEncoding(name);
        }
        catch (Exception unknown) when (unknown is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }
}
