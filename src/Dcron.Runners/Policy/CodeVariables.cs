namespace Dcron.Runners.Policy;

/// <summary>Variables of the environment by which a program loads or runs code that is not its own.</summary>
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

    /// <summary>Whether it acts on every program, also on those that only lead to the job's.</summary>
    public static bool ActsOnAll(string name) => OfTheCLibrary.Any(pattern => AllowRule.Fits(pattern, name));

    public static bool Includes(string name) => ActsOnAll(name) || OfInterpreters.Any(pattern => AllowRule.Fits(pattern, name, OperatingSystem.IsWindows()));
}
