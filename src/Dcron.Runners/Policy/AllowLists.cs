using Dcron.Runners.Platform;

namespace Dcron.Runners.Policy;

/// <summary>One set of allow-lists: the node's, or that of a label. Each check passes or throws a
/// <see cref="NotAllowedException"/>.</summary>
internal sealed class AllowLists
{
    private static readonly string[] StandardShellPaths = ["/bin/sh", "/bin/bash", "/usr/bin/sh", "/usr/bin/bash"];

    private readonly AllowRule kinds,
        labels,
        users,
        programs,
        commands,
        variables,
        folders,
        urls;
    private readonly ImmutableArray<string> protectedPaths;

    /// <param name="protectedPaths">The node's files and directories that no job may reference.</param>
    public AllowLists(
        string section,
        IReadOnlyDictionary<string, string[]> lists,
        ImmutableArray<string> protectedPaths
    )
    {
        kinds = Rule("kinds");
        labels = Rule("labels");
        users = Rule("users");
        programs = Rule("programs");
        commands = Rule("commands");
        variables = Rule("environment");
        folders = Rule("folders");
        urls = Rule("urls");
        this.protectedPaths = protectedPaths;

        AllowRule Rule(string name) =>
            new($"{section}.{name}", [.. lists.GetValueOrDefault(name) ?? [AllowRule.Wildcard]]);
    }

    // A command can start any program and vice versa, so restricting only one of the two would prevent nothing.
    private bool RestrictsProgramsOrCommands => !programs.AllowsAll || !commands.AllowsAll;

    /// <summary>Checks the work kind and labels, which needs no I/O.</summary>
    public void CheckJob(ArmedAttempt attempt)
    {
        if (!kinds.AllowsAll)
            CheckKind(attempt.Work.Kind);
        if (!labels.AllowsAll)
            labels.CheckLabels(attempt.Labels);
    }

    /// <summary>Checks the work's definition. The program and working directory are checked later, once they are
    /// resolved.</summary>
    public void CheckWork(ArmedAttempt attempt)
    {
        foreach (var copy in attempt.CopyOutput)
            if (copy.To == OutputPlace.File)
                CheckOutputFolder(copy.Folder!);
        if (attempt.Work is ShellWork shell)
            CheckShell(shell);
        else if (
            attempt.Work is HttpWork http
            && !urls.AllowsAll
            && Uri.TryCreate(http.Url, UriKind.Absolute, out var url)
        )
            CheckUrl(url);
        else if (attempt.Work is ConnectorWork connector)
            CheckServers(connector);
        foreach (var file in JobFile.GetReferencedFiles(attempt.Work))
            CheckFile(file);
    }

    /// <returns>The checked path, by which the program must be started.</returns>
    public string CheckLaunch(ShellWork work, string program, string workingDirectory)
    {
        if (work.WorkingDirectory is not null)
            CheckPath("the working directory", workingDirectory);
        var usesStandardShell =
            work.Command is not null && (work.Shell is null || StandardShellPaths.Contains(program));
        if (!RestrictsProgramsOrCommands || usesStandardShell)
            return program;
        if (programs.AllowsAll)
            throw commands.CreateNotAllowedException($"the program '{program}', and {programs.SettingKey} lists none");
        if (!Path.IsPathFullyQualified(program))
            throw programs.CreateNotAllowedException($"the program '{program}' without its whole path");

        // Check both the name and the link target, because BusyBox is a shell under one name and echo under another.
        var named = RealPath.ResolveParent(program);
        var real = RealPath.Resolve(program);
        programs.EnsureAllowed($"the program '{named}'", entry => MatchesProgram(entry, named));
        programs.EnsureAllowed($"the program '{real}', to which '{named}' leads", entry =>
            MatchesProgram(entry, real) || RealPath.Resolve(entry) == real
        );
        return named;
    }

    public void CheckUrl(Uri url) => CheckUrl(url, "");

    /// <summary>A proxy routes by the Host header, so the URL must also be allowed with that host.</summary>
    public void CheckHostHeader(Uri url, string host)
    {
        if (urls.AllowsAll)
            return;
        var isUrl = Uri.TryCreate($"{url.Scheme}://{host}/", UriKind.Absolute, out var named);
        if (!isUrl || named is not { UserInfo: "", PathAndQuery: "/", Fragment: "" })
            throw urls.CreateNotAllowedException("a Host header that is not a host name with an optional port");
        var port = named.IsDefaultPort ? url.Port : named.Port;
        CheckUrl(new UriBuilder(url) { Host = named.Host, Port = port }.Uri, " of the Host header");
    }

    public void CheckFile(JobFile file)
    {
        if (file.IsCredential)
            CheckPath(file.Description, file.Path);
        else
            RejectProtectedPath(file.Description, RealPath.Resolve(file.Path));
    }

    public void CheckOutputFolder(string folder)
    {
        CheckPath("output files in", folder);
        // The node writes output files with its own account. If the policy forbids that account, require an explicitly
        // listed folder: writing arbitrary content as root is equivalent to running a job as root.
        if (folders.AllowsAll && !AllowsUser(null))
            throw users.CreateNotAllowedException(
                $"the node's own account, which would write the output files in '{folder}'; list that folder in {folders.SettingKey}"
            );
    }

    private void CheckKind(string kind) => kinds.EnsureAllowed($"work of kind '{kind}'", entry => entry == kind);

    private void CheckShell(ShellWork work)
    {
        if (!AllowsUser(work.User))
        {
            throw users.CreateNotAllowedException(
                work.User is { } user
                    ? $"the user '{user}'"
                    : $"the user '{Environment.UserName}', as whom a job without work.user runs here; name another, or change that setting"
            );
        }

        if (work.Command is { } command && RestrictsProgramsOrCommands)
        {
            if (commands.AllowsAll)
                throw programs.CreateNotAllowedException(
                    $"commands for a shell, and {commands.SettingKey} lists none; give the job work.arguments"
                );
            if (!commands.Entries.Contains(command))
                throw commands.CreateNotAllowedException("this command, which has to be listed letter for letter");
        }

        foreach (var name in work.Environment.Keys)
        {
            variables.EnsureAllowed($"the variable '{name}'", entry =>
                AllowRule.Matches(entry, name, OperatingSystem.IsWindows())
            );
            if (
                RestrictsProgramsOrCommands
                && CodeInjectionVariables.CanInjectCode(name)
                && !variables.Entries.Contains(name)
            )
                throw variables.CreateNotAllowedException(
                    $"the variable '{name}' unless it lists that very name, since it can make an allowed program run other code"
                );
        }
    }

    private void CheckUrl(Uri url, string origin)
    {
        if (urls.AllowsAll)
            return;
        var what = $"the address '{url.Scheme}://{url.Authority}{url.AbsolutePath}'{origin}";
        urls.EnsureAllowed(what, entry => UrlPattern.Matches(entry, url, normalize: false));
        var normalized = $"{what}, whose path a server may read as '{UrlPattern.NormalizePath(url.AbsolutePath)}'";
        urls.EnsureAllowed(normalized, entry => UrlPattern.Matches(entry, url, normalize: true));
    }

    private void CheckServers(ConnectorWork work)
    {
        foreach (var server in work.Servers())
            CheckUrl(server);
    }

    // Also compare by UID, because an account may have several names.
    private bool AllowsUser(string? user)
    {
        if (users.AllowsAll)
            return true;
        var name = user ?? Environment.UserName;
        if (OperatingSystem.IsWindows())
            return users.Allows(entry => AllowRule.Matches(entry, name, ignoreCase: true));
        var number = user is null ? LibC.geteuid() : Account.Find(user)?.Uid;
        return users.Allows(entry =>
            AllowRule.Matches(entry, name) || (number is not null && Account.Find(entry)?.Uid == number)
        );
    }

    private void CheckPath(string what, string path)
    {
        if (folders.AllowsAll && protectedPaths.IsEmpty)
            return;
        var real = RealPath.Resolve(path);
        RejectProtectedPath(what, real);
        folders.EnsureAllowed($"{what} '{real}'", entry => RealPath.IsWithin(real, entry));
    }

    private void RejectProtectedPath(string what, string real)
    {
        if (protectedPaths.Any(kept => RealPath.IsWithin(real, kept)))
            throw new NotAllowedException(
                $"no job may use {what} '{real}', where the node keeps its keys, secrets or data"
            );
    }

    private static bool MatchesProgram(string pattern, string path) =>
        AllowRule.Matches(RealPath.ResolveParent(pattern), path, RealPath.IgnoresCase);
}
