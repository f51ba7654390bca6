namespace Dcron.Runners.Policy;

/// <summary>
/// Decides which of the node's environment variables a job inherits: those that <see cref="Key"/> lists, except the
/// node's own credentials.
/// </summary>
public sealed class InheritedVariables(RunnerOptions options)
{
    public const string Key = "dcron.executor.inherit-environment";

    private readonly AllowRule listed = new(Key, [.. options.InheritEnvironment]);
    private readonly List<string> credentials = [.. options.CredentialVariables];

    /// <summary>
    /// The default for a new installation: the variables that locate programs, the locale and the temporary directory.
    /// </summary>
    public static IReadOnlyList<string> Minimal { get; } =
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

    public bool IsUnrestricted => listed.AllowsAll;

    public bool IsCredential(string name) => credentials.Exists(pattern => Matches(pattern, name));

    public bool Includes(string name) => !IsCredential(name) && listed.Allows(pattern => Matches(pattern, name));

    private static bool Matches(string pattern, string name) =>
        AllowRule.Matches(pattern, name, OperatingSystem.IsWindows());
}
