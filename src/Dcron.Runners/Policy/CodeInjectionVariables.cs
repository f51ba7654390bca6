namespace Dcron.Runners.Policy;

/// <summary>Environment variables that can make a program load or run other code.</summary>
internal static class CodeInjectionVariables
{
    private static readonly string[] LibcVariables =
    [
        "LD_*",
        "DYLD_*",
        "GCONV_PATH",
        "GETCONF_DIR",
        "GLIBC_TUNABLES",
        "HOSTALIASES",
        "LOCALDOMAIN",
        "LOCPATH",
        "MALLOC_*",
        "NIS_PATH",
        "NLSPATH",
        "RESOLV_HOST_CONF",
        "RES_OPTIONS",
        "TZDIR",
    ];

    private static readonly string[] InterpreterVariables =
    [
        "PATH",
        "PATHEXT",
        "COMSPEC",
        "HOME",
        "ENV",
        "IFS",
        "PS4",
        "SHELLOPTS",
        "BASH*",
        "ZDOTDIR",
        "PYTHON*",
        "PERL*",
        "RUBY*",
        "NODE_OPTIONS",
        "NODE_PATH",
        "CLASSPATH",
        "*JAVA*_OPTIONS",
        "DOTNET_*",
        "CORECLR_*",
        "OPENSSL_*",
    ];

    /// <summary>Whether the variable affects every program, including the wrappers that launch the job's.</summary>
    public static bool AffectsAllPrograms(string name) =>
        LibcVariables.Any(pattern => AllowRule.Matches(pattern, name));

    public static bool CanInjectCode(string name) =>
        AffectsAllPrograms(name)
        || InterpreterVariables.Any(pattern => AllowRule.Matches(pattern, name, OperatingSystem.IsWindows()));
}
