using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Hides what nobody should read in a log or a terminal: values of keys named after secrets, and passwords within connection strings and addresses.</summary>
internal static class Secrets
{
    private const string Mask = SecretNames.Mask;

    public static Setting Hide(Setting setting)
    {
        // These say where secrets are and who may use them.
        if (setting.Path.StartsWith(ExecutorKeys.SecretsSection, StringComparison.Ordinal)) return setting;
        var key = HoconPath.Split(setting.Path)[^1];
        // Whoever takes a webhook knows its sender by what stands in any of them.
        if (SecretNames.Includes(key) || key.Contains("webhook-", StringComparison.Ordinal)) return Replace(setting, _ => Mask);
        if (AlertKeys.IsSecret(setting.Path) || setting.Path == TelemetrySettings.HeadersKey) return Replace(setting, _ => Mask);
        if (key.EndsWith("connection-string", StringComparison.Ordinal)) return Replace(setting, Redaction.HideInConnectionString);
        return Replace(setting, Redaction.HideInAddress);
    }

    private static Setting Replace(Setting setting, Func<string, string> hide) => setting with
    {
        Text = setting.Text is { Length: > 0 } text ? hide(text) : setting.Text,
        List = setting.List is { } list ? [.. list.Select(hide)] : null,
    };
}
