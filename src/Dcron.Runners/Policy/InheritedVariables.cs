namespace Dcron.Runners.Policy;

/// <summary>Decides which of the node's environment variables a job inherits: those that <see cref="SettingKey"/>
/// lists, except the node's own credentials.</summary>
public sealed class InheritedVariables(RunnerOptions options)
{
    public const string SettingKey = "dcron.executor.inherit-environment";

    private readonly AllowRule allowRule = new(SettingKey, [.. options.InheritedVariablePatterns]);
    private readonly List<string> credentialPatterns = [.. options.CredentialVariables];

    /// <summary>The default for a new installation: the variables that locate programs, the locale and the temporary
    /// directory.</summary>
    public static IReadOnlyList<string> MinimalPatterns { get; } =
        OperatingSystem.IsWindows()
            ?
            [
                "PATH",
                "PATHEXT",
                "COMSPEC",
                "SystemRoot",
                "SystemDrive",
                "windir",
                "TEMP",
                "TMP",
                "OS",
                "COMPUTERNAME",
                "USERNAME",
                "USERDOMAIN",
                "USERPROFILE",
                "HOMEDRIVE",
                "HOMEPATH",
                "APPDATA",
                "LOCALAPPDATA",
                "ALLUSERSPROFILE",
                "PUBLIC",
                "Program*",
                "CommonProgram*",
                "PSModulePath",
                "PROCESSOR_*",
                "NUMBER_OF_PROCESSORS",
            ]
            : ["PATH", "HOME", "LANG", "LANGUAGE", "LC_*", "TZ", "TMPDIR"];

    public bool IsUnrestricted => allowRule.AllowsAll;

    public bool IsCredential(string name) => credentialPatterns.Exists(pattern => Matches(pattern, name));

    public bool IsInherited(string name) => !IsCredential(name) && allowRule.Allows(pattern => Matches(pattern, name));

    private static bool Matches(string pattern, string name) =>
        AllowRule.Matches(pattern, name, OperatingSystem.IsWindows());
}
