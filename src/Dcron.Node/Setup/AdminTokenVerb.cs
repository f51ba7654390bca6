using Dcron.Node.Configuration;

namespace Dcron.Node.Setup;

/// <summary><c>dcrond admin-token</c>: issues an administrator token to a user who can write to a scheduler node's data
/// directory.</summary>
internal static class AdminTokenVerb
{
    public static async Task RunAsync(SetupArguments call, TextWriter notes)
    {
        var config = NodeOptions.LoadExistingNode(call.ConfigFilePaths, call.SettingOverrides, call.Environment);
        if (!config.HasRole(NodeRoles.Scheduler))
            throw new StartException(
                NodeExitCode.ConfigurationError,
                $"{config.Name} does not have the scheduler role. Run this command on a scheduler node."
            );
        if (config is { Trust: null, Access.IsAuthenticationRequired: false })
        {
            throw new StartException(
                NodeExitCode.ConfigurationError,
                $"No node with authentication enabled is set up in {config.DataDir}. Pass the --data-dir or --config that the node is started with."
            );
        }

        PrivateFile.CreateFolder(config.DataDir);
        var token = AdminTokenFile.CreateTokenAndWriteHash(config.DataDir, config.Trust?.Fingerprint);
        await call.Out.WriteLineAsync(token);
        await notes.WriteLineAsync(
            $"This token is shown only once. It becomes valid when first used on {config.Name}, or when that node next starts."
        );
    }
}
