namespace Dcron.Node.Tests.Configuration;

public sealed class ExecutorKeysSpec : IDisposable
{
    private readonly TestConfigLoader loading = new TestConfigLoader().WithConfig("single.conf");

    public void Dispose() => loading.Dispose();

    [Fact]
    public void Reports_every_invalid_rule_without_revealing_secrets()
    {
        string[] wrong =
        [
            "allow.commands=*,df",
            "allow.folders=/srv/*",
            "allow.kinds=shel",
            "allow.labels=web",
            "allow.programs=backup.sh",
            "allow.urls=example.org",
            "allow.users=!root",
            "limits.cgroup=on",
            "limits.memory=5B",
            "limits.processes=-1",
            "secrets.db=hunter2",
            "connectors=nowhere",
        ];

        var problems = loading.Set([.. wrong.Select(setting => "dcron.executor." + setting)]).Problems();

        Assert.Equal(
            wrong.Select(setting => "dcron.executor." + setting.Split('=')[0]),
            problems.Select(problem => problem.Split(':')[0])
        );
        Assert.DoesNotContain("hunter2", string.Concat(problems), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("orphans=adopted", "adopt")]
    [InlineData("return-grace=4999ms", "at least 5s")]
    [InlineData("return-grace=0s", "at least 5s")]
    [InlineData("return-grace=soon", "duration")]
    public void Refuses_invalid_adoption_settings(string setting, string expected) =>
        Assert.Matches(
            $"^dcron.executor.{setting.Split('=')[0]}: .*expected .*{expected}",
            Assert.Single(loading.Set("dcron.executor." + setting).Problems())
        );

    [Theory]
    [InlineData("orphans=kill", false, 60)]
    [InlineData("orphans=wait", false, 60)]
    [InlineData("return-grace=2m", false, 120)]
    [InlineData("orphans=adopt", true, 60)]
    [InlineData("orphans=adopt return-grace=5s", true, 5)]
    public void Only_setting_orphans_to_adopt_enables_adoption_of_running_commands(
        string settings,
        bool adopts,
        int graceSeconds
    )
    {
        Assert.SkipWhen(adopts && OperatingSystem.IsWindows(), "Windows refuses adopt");
        var config = loading.Set([.. settings.Split(' ').Select(setting => "dcron.executor." + setting)]).Load() with
        {
            ShimCommandLine = ["dcrond", "shim"],
        };

        Assert.Equal(
            (adopts, TimeSpan.FromSeconds(graceSeconds)),
            (config.ActorSettings.IsAdoptionEnabled, config.ActorSettings.NodeReturnGrace)
        );
    }

    [Fact]
    public void Accepts_allow_lists_for_message_brokers_and_adds_no_node_tag_without_connectors() =>
        Assert.Empty(
            loading
                .Set("dcron.executor.allow.kinds=nats,kafka", "dcron.executor.allow.urls=nats://bus,kafkas://*:9093")
                .Load()
                .Tags
        );

    [Theory]
    [InlineData("web { users = [web] }", "expected a label as name=value")]
    [InlineData("\"team=web\" { user = [web] }", "lists named kinds")]
    [InlineData("\"team=web\" { users = web }", "lists named kinds")]
    [InlineData("\"team=web\" = [web]", "lists named kinds")]
    [InlineData("\"team=web\" { folders = [srv] }", "an absolute path")]
    [InlineData("\"team=web\" { commands = [\"*\", df] }", "complete commands")]
    public void Rejects_per_label_allow_lists_that_would_restrict_nothing(string section, string problem) =>
        Assert.Contains(
            problem,
            Assert.Single(loading.WithFile("teams.conf", $"dcron.executor.allow-by-label {{ {section} }}").Problems()),
            StringComparison.Ordinal
        );

    [Fact]
    public void Passes_the_allow_lists_of_a_label_whose_name_contains_a_dot_to_the_executor()
    {
        var config = loading
            .WithFile("teams.conf", "dcron.executor.allow-by-label { \"example.org/team=web\" { users = [web] } }")
            .Load();

        var (label, lists) = Assert.Single(config.Hocon.GetConfig("dcron.executor.allow-by-label").AsEnumerable());
        Assert.Equal(
            ("example.org/team=web", "web"),
            (label.Trim('"'), Assert.Single(lists.GetChildObject("users").GetStringList()))
        );
    }

    [Fact]
    public void Prints_the_labels_that_may_use_a_secret() =>
        Assert.Contains(
            "[\"team=db\"]",
            loading.Set("dcron.executor.secrets.db-password=[team=db]").Load().MaskedHocon,
            StringComparison.Ordinal
        );
}
