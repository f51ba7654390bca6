namespace Dcron.Runners.Policy;

/// <summary>Environment variables that can make a program load or run other code.</summary>
internal static class CodeVariables
{
    private static readonly string[] OfTheCLibrary =
    [
        "LD_*", "DYLD_*", "GCONV_PATH", "GETCONF_DIR", "GLIBC_TUNABLES", "HOSTALIASES", "LOCALDOMAIN", "LOCPATH", "MALLOC_*", "NIS_PATH", "NLSPATH",
        "RESOLV_HOST_CONF", "RES_OPTIONS", "TZDIR",
    ];

    private static readonly string[] OfInterpreters =
    [
        "PATH", "PATHEXT", "COMSPEC", "HOME", "ENV", "IFS", "PS4", "SHELLOPTS", "BASH*", "ZDOTDIR", "PYTHON*", "PERL*", "RUBY*", "NODE_OPTIONS", "NODE_PATH",
        "CLASSPATH", "*JAVA*_OPTIONS", "DOTNET_*", "CORECLR_*", "OPENSSL_*",
    ];

    /// <summary>Whether the variable affects every program, including the wrappers that launch the job's.</summary>
    public static bool ActsOnAll(string name) => OfTheCLibrary.Any(pattern => AllowRule.Fits(pattern, name));

    public static bool Includes(string name) => ActsOnAll(name) || OfInterpreters.Any(pattern => AllowRule.Fits(pattern, name, OperatingSystem.IsWindows()));
}
