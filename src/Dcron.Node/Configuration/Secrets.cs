using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Masks secrets for logs and terminals: values of keys with secret names, and passwords in connection strings
/// and URLs.</summary>
internal static class Secrets
{
    private const string Mask = SecretNames.Mask;

    public static Setting MaskSecrets(Setting setting)
    {
        // Do not mask the executor's secrets section. It only says where secrets are stored and who may use them.
        if (setting.Path.StartsWith(ExecutorKeys.SecretsSection, StringComparison.Ordinal))
            return setting;
        var key = HoconPath.Split(setting.Path)[^1];
        // Any webhook setting may contain the credential by which the receiver authenticates the sender.
        if (SecretNames.IsSecret(key) || key.Contains("webhook-", StringComparison.Ordinal))
            return MaskEntireValue(setting);
        if (setting.Path == TelemetrySettings.HeadersKey)
            return MaskEntireValue(setting);
        // The URL of a Slack channel or a heartbeat is a credential, and a pager's key is in the body.
        if (HoconPath.IsUnder(setting.Path, AlertSettings.ConfigSection) && key is "url" or "headers" or "body")
            return MaskEntireValue(setting);
        if (key.EndsWith("connection-string", StringComparison.Ordinal))
            return MapValues(setting, ConnectionStrings.Redact);
        return MapValues(setting, Redaction.RedactUrlPassword);
    }

    public static Setting MaskEntireValue(Setting setting) => MapValues(setting, _ => Mask);

    private static Setting MapValues(Setting setting, Func<string, string> hide) =>
        setting with
        {
            Text = setting.Text is { Length: > 0 } text ? hide(text) : setting.Text,
            List = setting.List is { } list ? [.. list.Select(hide)] : null,
        };
}
