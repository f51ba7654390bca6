using System.Collections;
using Akka.Configuration;
using Dcron.Actors.Executor;
using Dcron.Actors.Settings;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Shell;

namespace Dcron.Runners.Tests.Policy;

public sealed class InheritedVariablesSpec
{
    private const string PostgreSql = "postgresql.connection-string = \"Host=db;Username=dcron";

    [Theory]
    [InlineData("", "APP_MODE", true)]
    [InlineData("", "INVOCATION_ID", false)]
    [InlineData("", "CREDENTIALS_DIRECTORY", false)]
    [InlineData("", "OTEL_EXPORTER_OTLP_ENDPOINT", true)]
    [InlineData("", "OTEL_EXPORTER_OTLP_HEADERS", false)]
    [InlineData("", "OTEL_EXPORTER_OTLP_TRACES_HEADERS", false)]
    [InlineData("telemetry { traces = off, metrics = off, logs = off }", "OTEL_EXPORTER_OTLP_HEADERS", true)]
    [InlineData("", "PGPASSWORD", true)]
    [InlineData(PostgreSql + "\"", "PGPASSWORD", false)]
    [InlineData(PostgreSql + ";Password=another\"", "PGPASSWORD", true)]
    [InlineData("executor.inherit-environment = [\"LC_*\"]", "LC_TIME", true)]
    [InlineData("executor.inherit-environment = [\"LC_*\"]", "PGPASSWORD", false)]
    [InlineData("executor.inherit-environment = [\"*\", \"!AWS_*\"]", "AWS_REGION", false)]
    [InlineData("executor.inherit-environment = [DCRON_SECRET_A]", "DCRON_SECRET_A", false)]
    [InlineData("executor.inherit-environment = [OTEL_EXPORTER_OTLP_HEADERS]", "OTEL_EXPORTER_OTLP_HEADERS", false)]
    public void A_job_inherits_the_listed_variables_except_the_credentials_of_the_node(
        string settings,
        string name,
        bool inherited
    ) => Assert.Equal(inherited, BuildJobEnvironment(settings, new Hashtable { [name] = "value" }).ContainsKey(name));

    [Theory]
    [InlineData("", null, ProgramResolver.DefaultPath)]
    [InlineData("", "/opt/bin", "/opt/bin")]
    [InlineData("executor.inherit-environment = []", "/opt/bin", ProgramResolver.DefaultPath)]
    public void A_job_always_has_a_PATH_variable(string settings, string? ofNode, string expected)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs Unix");
        Assert.Equal(
            expected,
            BuildJobEnvironment(settings, ofNode is null ? [] : new Hashtable { ["PATH"] = ofNode })["PATH"]
        );
    }

    [Fact]
    public void A_job_inherits_variables_by_the_current_rules_and_none_from_an_earlier_job()
    {
        var node = new NodeEnvironment(new Hashtable { ["A"] = "1", ["B"] = "2" });
        var first = ParseRules("executor.inherit-environment = [A]").InheritedVariables;
        var second = ParseRules("executor.inherit-environment = [B]").InheritedVariables;

        node.CopyInheritedVariables(first)["OF_A_JOB"] = "secret";

        Assert.Equal(["A"], node.CopyInheritedVariables(first).Keys);
        Assert.Equal(["B"], node.CopyInheritedVariables(second).Keys);
        Assert.Equal(["A"], node.CopyInheritedVariables(first).Keys);
    }

    private static IReadOnlyDictionary<string, string> BuildJobEnvironment(string settings, Hashtable ofNode)
    {
        var work = new ShellWork { Command = "exit 0" };
        return Launch
            .Create(work, Runs.Create(work) with { Rules = ParseRules(settings) }, new NodeEnvironment(ofNode))
            .Environment;
    }

    private static NodeRules ParseRules(string settings)
    {
        var config = ConfigurationFactory
            .ParseString($"dcron {{\nexecutor.limits.cgroup = off\n{settings}\n}}")
            .WithFallback(DcronSettings.ReferenceConfig);
        return NodeRules.Create(RunnerSettings.Read(config), _ => null, Assert.Fail);
    }
}
