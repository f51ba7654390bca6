using Akka.Configuration;
using Dcron.Actors.Executor.Allow;
using Dcron.Actors.Executor.Limits;
using Dcron.Actors.Executor.Secrets;

namespace Dcron.Actors.Executor;

/// <summary>What a node decides by itself about all that it runs.</summary>
internal sealed record NodeRules(Allowance Allow, SecretSources Secrets, AttemptLimits Limits)
{
    private const string TrustFolder = "trust";

    // Not the whole data folder: under systemd jobs start in it.
    private static readonly string[] WithKeys = [TrustFolder, "keys", "store", "node.conf"];

    public static NodeRules Default { get; } = Of(DcronSettings.Reference, _ => null, _ => { });

    public static NodeRules Of(Config config, Func<string, string?> environment, Action<string> warn)
    {
        var secrets = new SecretSources(config, environment);
        var data = config.GetString("dcron.data-dir", "");
        var hasKeys = data.Length > 0 && Directory.Exists(Path.Combine(data, TrustFolder));
        var allow = new Allowance(config, hasKeys ? [.. WithKeys.Select(name => Path.Combine(data, name)), secrets.Folders[0]] : []);
        return new NodeRules(allow, secrets, AttemptLimits.Open(config, warn));
    }
}
