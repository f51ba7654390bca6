using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;
using Npgsql;

namespace Dcron.Storage.Options;

/// <summary>Validates and masks connection strings. Any part of an invalid one may be the password, so it must reach
/// neither a message nor a library, whose exceptions quote their input.</summary>
public static partial class ConnectionStrings
{
    private static readonly string[] PasswordKeywords = ["Password", "SSL Password"];

    // Earlier releases accepted these, but Npgsql has dropped multiplexing.
    private static readonly string[] ObsoleteKeywords =
    [
        "Multiplexing",
        "Write Coalescing Buffer Threshold Bytes",
        "WriteCoalescingBufferThresholdBytes",
    ];

    /// <summary>Accepts a PostgreSQL connection string in URL, keyword or Npgsql form.</summary>
    /// <param name="npgsql">The Npgsql form, or empty if the text is invalid.</param>
    public static bool TryNormalize(string text, out string npgsql, [NotNullWhen(false)] out string? problem)
    {
        try
        {
            (npgsql, problem) = (Parse(text.Trim()).ConnectionString, null);
            return true;
        }
        catch (FormatException e)
        {
            npgsql = "";
            problem =
                $"is not a valid PostgreSQL connection string: {e.Message}. Examples: postgresql://dcron:PASSWORD@db:5432/dcron, "
                + "'host=db dbname=dcron user=dcron' or 'Host=db;Database=dcron;Username=dcron'.";
            return false;
        }
    }

    /// <summary>The servers of a PostgreSQL connection string, or none for any other text.</summary>
    public static string[] GetHosts(string text) =>
        TryNormalize(text, out var npgsql, out _) ? SplitHosts(new NpgsqlConnectionStringBuilder(npgsql)) : [];

    /// <summary>Masks the passwords of a SQLite or PostgreSQL connection string, or all of any other text.</summary>
    public static string Redact(string text) =>
        text.StartsWith("Data Source=", StringComparison.OrdinalIgnoreCase) && !CredentialRegex().IsMatch(text)
            ? text
            : RedactPostgreSql(text);

    private static string RedactPostgreSql(string text)
    {
        if (!TryNormalize(text, out var npgsql, out _))
            return SecretNames.Mask;
        var settings = new NpgsqlConnectionStringBuilder(npgsql);
        foreach (var key in PasswordKeywords.Where(settings.ShouldSerialize))
            settings[key] = SecretNames.Mask;
        return settings.ConnectionString;
    }

    private static NpgsqlConnectionStringBuilder Parse(string text)
    {
        // Npgsql's form comes first, because some of its strings, such as "options=-c a=b;host=db", look like keywords.
        try
        {
            return Validate(
                ParseNpgsql(text) ?? throw new FormatException("its syntax, a keyword or a value is not recognized")
            );
        }
        catch (FormatException)
        {
            if (LibpqSyntax.Parse(text) is not { } parameters)
                throw;
            return Validate(LibpqParameters.Translate(parameters));
        }
    }

    private static NpgsqlConnectionStringBuilder? ParseNpgsql(string text)
    {
        try
        {
            var settings = new DbConnectionStringBuilder { ConnectionString = text };
            var hadObsolete = ObsoleteKeywords.Count(settings.Remove) > 0;
            return new NpgsqlConnectionStringBuilder(hadObsolete ? settings.ConnectionString : text);
        }
        catch (Exception e) when (e is ArgumentException or FormatException or KeyNotFoundException)
        {
            return null;
        }
    }

    private static NpgsqlConnectionStringBuilder Validate(NpgsqlConnectionStringBuilder settings)
    {
        if (string.IsNullOrWhiteSpace(settings.Host))
            throw new FormatException("it names no host");
        // Errors and logs show every value except the passwords.
        var shown = settings.Keys.Except(PasswordKeywords).Select(key => $"{settings[key]}");
        if (settings.Host.Contains('=') || shown.Any(value => CredentialRegex().IsMatch(value)))
            throw new FormatException("one value contains a URL or another parameter, so check the separators");
        var hosts = SplitHosts(settings);
        // A socket is a full path or starts with '@'. On Windows, "u:password@db" is rooted, but not a full path.
        foreach (var host in hosts.Where(host => !Path.IsPathFullyQualified(host) && !host.StartsWith('@')))
        {
            if (host.Length == 0 || host.Contains('@'))
                throw new FormatException("a host name is empty or contains '@'");
            LibpqParameters.ParsePort(LibpqSyntax.SplitPort(host).Port);
        }

        // With one host there is nothing to choose, and Npgsql refuses the setting.
        if (hosts.Length == 1)
            settings.Remove("Target Session Attributes");
        return settings;
    }

    private static string[] SplitHosts(NpgsqlConnectionStringBuilder settings) =>
        settings.Host!.Split(',', StringSplitOptions.TrimEntries);

    [GeneratedRegex(
        @"(password|pwd|psw)\s*=|://",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex CredentialRegex();
}
