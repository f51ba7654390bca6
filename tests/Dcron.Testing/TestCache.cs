namespace Dcron.Testing;

/// <summary>Fixed inputs that are expensive to create, such as builds of earlier releases. All clones of a user share
/// them, and they can be deleted.</summary>
public static class TestCache
{
    private static string Root =>
        Variable("DCRON_TEST_CACHE")
        ?? Path.Combine(Variable("XDG_CACHE_HOME") ?? Path.Combine(Home, ".cache"), "dcron-tests");

    private static string Home =>
        Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);

    /// <summary>Returns an absolute path in the cache, without creating it.</summary>
    public static string PathOf(string relative) => Path.GetFullPath(Path.Combine(Root, relative));

    private static string? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;
}
