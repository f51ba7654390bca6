using Dcron.Runners.Platform;
using Dcron.Runners.Policy;

namespace Dcron.Runners.Secrets;

/// <summary>Resolves the secrets that jobs reference, and enforces which jobs may use them. Each attempt rereads them,
/// so a changed file needs no restart.</summary>
public sealed class SecretSources
{
    public const string VariablePrefix = "DCRON_SECRET_";

    private const string ConfigSection = "dcron.executor.secrets",
        RequireRuleKey = "dcron.executor.secrets-require-rule";
    private const int MaxSecretBytes = 64 * 1024;

    private static readonly UTF8Encoding StrictUtf8 = new(
        encoderShouldEmitUTF8Identifier: false,
        throwOnInvalidBytes: true
    );

    private readonly Func<string, string?> getEnvironmentVariable;
    private readonly bool requiresRule;

    // Keyed by variable name, because db-password and DB_PASSWORD may be the same secret and must share their rules.
    private readonly ILookup<string, AllowRule> rules;

    public SecretSources(RunnerOptions options, Func<string, string?> environment)
    {
        getEnvironmentVariable = environment;
        requiresRule = options.SecretsRequireRule;
        var folder = Path.GetFullPath(options.SecretsFolder);
        Folders = environment("CREDENTIALS_DIRECTORY") is { Length: > 0 } credentials
            ? [folder, credentials]
            : [folder];
        rules = options.SecretRules.ToLookup(
            rule => ToVariableName(rule.Secret.Trim('"')),
            rule => new AllowRule($"{ConfigSection}.{rule.Secret}", [.. rule.Labels])
        );
    }

    /// <summary>The node's secrets directory, followed by systemd's credentials directory.</summary>
    public IReadOnlyList<string> Folders { get; }

    /// <exception cref="NotAllowedException"/>
    /// <exception cref="CannotStartException"/>
    public string Read(string name, ArmedAttempt attempt, string node)
    {
        var variable = ToVariableName(name);
        if (requiresRule && !rules.Contains(variable))
            throw new NotAllowedException(
                $"{RequireRuleKey} does not allow the secret '{name}', which has no rule in {ConfigSection}"
            );
        foreach (var rule in rules[variable])
            rule.CheckLabels(attempt.Labels);
        var what = $"the secret '{name}' on node {node}";
        var fromFiles = Folders.Select(folder => ReadFile(Path.Combine(folder, name), what));
        var value = fromFiles.FirstOrDefault(text => text is not null) ?? getEnvironmentVariable(variable);
        return value switch
        {
            null => throw new CannotStartException(
                $"node {node} has no secret '{name}'; write it into the file {Path.Combine(Folders[0], name)}, "
                    + $"or give the node a systemd credential of that name or the variable {variable}"
            ),
            "" => throw new CannotStartException($"{what} is empty"),
            _ => value,
        };
    }

    private static string ToVariableName(string name) =>
        VariablePrefix + name.ToUpperInvariant().Replace('-', '_').Replace('.', '_');

    private static string? ReadFile(string file, string what)
    {
        try
        {
            using var stream = new MemoryStream(SmallFile.Read(file, MaxSecretBytes));
            using var reader = new StreamReader(stream, StrictUtf8, detectEncodingFromByteOrderMarks: true);
            var text = reader.ReadToEnd();
            // Strip the trailing newline that editors and echo add to a password. A multi-line key keeps it.
            return text.TrimEnd('\r', '\n') is var line && !line.Contains('\n') ? line : text;
        }
        catch (Exception fault) when (fault is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (InvalidDataException fault)
        {
            throw new CannotStartException($"{what} is too long: {fault.Message}", fault);
        }
        catch (DecoderFallbackException)
        {
            throw new CannotStartException($"{what} is no text: {file} is not UTF-8; keep it as base64");
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            throw new CannotStartException($"{what} cannot be read: {fault.Message}", fault);
        }
    }
}
