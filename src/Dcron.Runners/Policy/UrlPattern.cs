namespace Dcron.Runners.Policy;

/// <summary>Matches a URL against an entry of <c>allow.urls</c>.</summary>
internal static class UrlPattern
{
    // A chain of proxies may decode a path more than once.
    private const int MaxDecodings = 4;

    /// <summary>
    /// Compares each URL component separately. As one string, <c>https://*.example.org/*</c> would also match
    /// <c>https://other.test/.example.org/</c>.
    /// </summary>
    /// <param name="normalize">Compare the <see cref="NormalizePath"/> paths.</param>
    public static bool Matches(string pattern, Uri url, bool normalize)
    {
        if (pattern.Split('/', 4) is not [var scheme, "", var server, .. var path])
            return false;
        var host = url.HostNameType == UriHostNameType.IPv6 ? url.Host : url.IdnHost.TrimEnd('.');
        var isUsualPort = url.IsDefaultPort || url.Port == ServerUrls.DefaultPort(url.Scheme);
        return AllowRule.Matches(scheme, url.Scheme + ":", ignoreCase: true)
            && (
                AllowRule.Matches(server, $"{host}:{url.Port}", ignoreCase: true)
                || (isUsualPort && AllowRule.Matches(server, host, ignoreCase: true))
            )
            && (path is [] || AllowRule.Matches(Form("/" + path[0]), Form(url.AbsolutePath)));

        string Form(string text) => normalize ? NormalizePath(text) : text;
    }

    /// <summary>The path as a lenient proxy routes it: decoded, with dot segments resolved and slashes
    /// merged.</summary>
    public static string NormalizePath(string path)
    {
        for (var i = 0; i < MaxDecodings; i++)
            path = Uri.UnescapeDataString(path);
        var segments = new List<string>();
        var isFolder = false;
        foreach (var segment in path.Split(['/', '\\']))
        {
            // Servlet containers drop path parameters, so "..;x" is "..".
            var name = segment.Split(';')[0];
            isFolder = name is "" or "." or "..";
            if (!isFolder)
                segments.Add(segment);
            else if (name == ".." && segments.Count > 0)
                segments.RemoveAt(segments.Count - 1);
        }

        return "/" + string.Join('/', segments) + (isFolder && segments.Count > 0 ? "/" : "");
    }
}
