using System.Collections.Immutable;
using Akka.Configuration;
using Dcron.Actors.Executor.Shell;
using Dcron.Core.Connectors;
using Dcron.Core.Executions;
using Dcron.Core.Work;

namespace Dcron.Actors.Executor.Allow;

/// <summary>What a node lets jobs do, whoever asks: <c>dcron.executor.allow</c>. Each check ends in a <see cref="NotAllowedException"/>, or passes.</summary>
internal sealed class Allowance
{
    private const string Section = "dcron.executor.allow";

    private static readonly string[] Shells = ["/bin/sh", "/bin/bash", "/usr/bin/sh", "/usr/bin/bash"];

    private readonly AllowRule kinds, labels, users, programs, commands, variables, folders, urls;
    private readonly ImmutableArray<string> own;

    /// <param name="own">Files and folders of the node that no job may name.</param>
    public Allowance(Config config, ImmutableArray<string> own)
    {
        (kinds, labels, users, programs) = (Rule("kinds"), Rule("labels"), Rule("users"), Rule("programs"));
        (commands, variables, folders, urls) = (Rule("commands"), Rule("environment"), Rule("folders"), Rule("urls"));
        this.own = own;

        AllowRule Rule(string name) => new($"{Section}.{name}", [.. config.GetStringList($"{Section}.{name}")]);
    }

    // Any command can start any program, and the other way round: to list one kind and leave the other open would forbid nothing.
    private bool ListsCode => !programs.IsOpen || !commands.IsOpen;

    /// <summary>What can be said without a look at the machine.</summary>
    public void CheckJob(ArmedAttempt attempt)
    {
        if (!kinds.IsOpen) CheckKind(attempt.Work.Kind);
        if (!labels.IsOpen) labels.CheckLabels(attempt.Labels);
    }

    /// <summary>All that the work itself says. Its program and its working directory have to be found first.</summary>
    public void CheckWork(ArmedAttempt attempt)
    {
        foreach (var copy in attempt.CopyOutput.Where(copy => copy.To == OutputPlace.File)) CheckOutputFolder(copy.Folder!);
        if (attempt.Work is ShellWork shell) CheckShell(shell);
        else if (attempt.Work is HttpWork http) CheckHttp(http);
        else if (attempt.Work is ConnectorWork connector) CheckServers(connector);
    }

    /// <returns>The same, to be started by the path that was checked.</returns>
    public Launch CheckLaunch(ShellWork work, Launch launch)
    {
        if (work.WorkingDirectory is not null) CheckPath("the working directory", launch.WorkingDirectory);
        if (!ListsCode || (work.Command is not null && (work.Shell is null || Shells.Contains(launch.Program)))) return launch;
        if (programs.IsOpen) throw commands.Refusal($"the program '{launch.Program}', and {programs.Key} lists none");
        if (!Path.IsPathFullyQualified(launch.Program)) throw programs.Refusal($"the program '{launch.Program}' without its whole path");

        // The name counts as well as the file: BusyBox is a shell under one name and echo under another.
        var (named, real) = (RealPath.KeepingName(launch.Program), RealPath.Of(launch.Program));
        programs.Check($"the program '{named}'", entry => IsProgram(entry, named));
        programs.Check($"the program '{real}', to which '{named}' leads", entry => IsProgram(entry, real) || RealPath.Of(entry) == real);
        return launch with { Program = named };
    }

    public void CheckUrl(Uri url) => urls.Check($"the address '{url.Scheme}://{url.Authority}{url.AbsolutePath}'", entry => IsUrl(entry, url));

    public void CheckOutputFolder(string folder)
    {
        CheckPath("output files in", folder);
        // The node writes them, and a file of root's with text of one's choice is as good as a job of root's.
        if (folders.IsOpen && !AllowsUser(null))
            throw users.Refusal($"the node's own account, which would write the output files in '{folder}'; list that folder in {folders.Key}");
    }

    private void CheckKind(string kind) => kinds.Check($"work of kind '{kind}'", entry => entry == kind);

    private void CheckShell(ShellWork work)
    {
        if (!AllowsUser(work.User))
        {
            throw users.Refusal(work.User is { } user
                ? $"the user '{user}'"
                : $"the user '{Environment.UserName}', as whom a job without work.user runs here; name another, or change that setting");
        }

        if (work.Command is { } command && ListsCode)
        {
            if (commands.IsOpen) throw programs.Refusal($"commands for a shell, and {commands.Key} lists none; give the job work.arguments");
            if (!commands.Entries.Contains(command)) throw commands.Refusal("this command, which has to be listed letter for letter");
        }

        foreach (var name in work.Environment.Keys)
        {
            variables.Check($"the variable '{name}'", entry => AllowRule.Fits(entry, name, OperatingSystem.IsWindows()));
            if (ListsCode && CodeVariables.Includes(name) && !variables.Entries.Contains(name))
                throw variables.Refusal($"the variable '{name}' unless it lists that very name, since it can make an allowed program run other code");
        }
    }

    private void CheckHttp(HttpWork work)
    {
        if (Uri.TryCreate(work.Url, UriKind.Absolute, out var url)) CheckUrl(url);
        if (work.Tls.CertificateFile is { } certificate) CheckPath("the client certificate", certificate);
        if (work.Tls.KeyFile is { } key) CheckPath("the key", key);
    }

    private void CheckServers(ConnectorWork work)
    {
        foreach (var server in work.Servers()) CheckUrl(server);
    }

    // By number, since an account may have several names.
    private bool AllowsUser(string? user)
    {
        if (users.IsOpen) return true;
        var name = user ?? Environment.UserName;
        if (OperatingSystem.IsWindows()) return users.Allows(entry => AllowRule.Fits(entry, name, ignoreCase: true));
        var number = user is null ? LibC.geteuid() : Account.Find(user)?.Uid;
        return users.Allows(entry => AllowRule.Fits(entry, name) || (number is not null && Account.Find(entry)?.Uid == number));
    }

    private void CheckPath(string what, string path)
    {
        if (folders.IsOpen && own.IsEmpty) return;
        var real = RealPath.Of(path);
        if (own.Any(kept => RealPath.IsWithin(real, kept))) throw new NotAllowedException($"no job may use {what} '{real}', where the node keeps its keys");
        folders.Check($"{what} '{real}'", entry => RealPath.IsWithin(real, entry));
    }

    private static bool IsProgram(string pattern, string path) => AllowRule.Fits(RealPath.KeepingName(pattern), path, RealPath.IgnoresCase);

    // Part by part: as one text, https://*.example.org/* would fit https://other.test/.example.org/ too.
    private static bool IsUrl(string pattern, Uri url)
    {
        if (pattern.Split('/', 4) is not [var scheme, "", var server, .. var path]) return false;
        var host = url.HostNameType == UriHostNameType.IPv6 ? url.Host : url.IdnHost.TrimEnd('.');
        var isUsualPort = url.IsDefaultPort || url.Port == ServerUrls.DefaultPort(url.Scheme);
        return AllowRule.Fits(scheme, url.Scheme + ":", ignoreCase: true)
            && (AllowRule.Fits(server, $"{host}:{url.Port}", ignoreCase: true) || (isUsualPort && AllowRule.Fits(server, host, ignoreCase: true)))
            && (path is [] || AllowRule.Fits("/" + path[0], url.AbsolutePath));
    }
}
