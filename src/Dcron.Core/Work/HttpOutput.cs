namespace Dcron.Core.Work;

/// <summary>The output format of an HTTP job: an optional remark, the status line, an empty line and the response
/// body.</summary>
public static class HttpOutput
{
    /// <summary>
    /// Removes the status line and the empty line after it. Other output, such as that of a shell job, is returned
    /// unchanged.
    /// </summary>
    /// <param name="status">The attempt's exit code, which is the HTTP status.</param>
    public static string WithoutStatusLine(string output, int? status) =>
        status is { } code ? RemoveStatusLine(code.ToString(CultureInfo.InvariantCulture), output) : output;

    /// <summary>Removes the status line of a running HTTP attempt, which has no exit code yet.</summary>
    public static string WithoutStatusLine(string output) => RemoveStatusLine("", output);

    private static string RemoveStatusLine(string status, string output)
    {
        var start = IsStatusLine(output, 0, status) ? 0 : output.IndexOf('\n', StringComparison.Ordinal) + 1;
        if (!IsStatusLine(output, start, status))
            return output;
        var end = output.IndexOf('\n', start);
        // In verbose output, headers follow the status line, and the output stays unchanged.
        return end >= 0 && end + 1 < output.Length && output[end + 1] == '\n'
            ? output.Remove(start, end + 2 - start)
            : output;
    }

    private static bool IsStatusLine(string output, int at, string status)
    {
        const string protocol = "HTTP/";
        if (string.CompareOrdinal(output, at, protocol, 0, protocol.Length) != 0)
            return false;
        var blank = output.IndexOf(' ', at);
        return blank > 0 && output.AsSpan(blank + 1).StartsWith(status, StringComparison.Ordinal);
    }
}
