using System.Collections;
using Dcron.Application.Access;
using Dcron.Application.Alerts;
using Dcron.Core.Access;
using Dcron.Core.Identity;
using Dcron.Core.Primitives;
using Dcron.Node.Configuration;
using Dcron.Node.Hosting;
using Dcron.Node.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Serilog.Core;

namespace Dcron.Node.Tests.Hosting;

public sealed class StandaloneHostSpec
{
    [Fact]
    public async Task Serves_HTTPS_with_a_damaged_trust_file_and_reveals_the_cause_only_to_valid_tokens()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "crontabs are not watched on Windows");
        await using var machine = new TestMachine("payroll");
        TestMachine.AssertSucceeded(await machine.InitAsync());
        Directory.CreateDirectory(Path.Combine(machine.Data, "payroll.crontabs"));
        await File.WriteAllTextAsync(machine.TrustFile("cluster.json"), "");
        var config = NodeConfig.LoadOrFallBack(
            [NodeConfigFile.GetPath(machine.Data)],
            ["dcron.crontabs.system=/nonexistent"],
            new Hashtable()
        );
        var reloader = new Reloader(config, () => config, new LogLevels(config), Logger.None);
        await using var host = new StandaloneHost(
            reloader,
            new(() => new OutageState(config.ApplicationLayerOptions, NullLogger<OutageState>.Instance)),
            Logger.None
        );
        await host.ReportClusterFailureAsync(config, NodeExitCode.ConfigurationError, "cluster.json cannot be used");

        var (id, hash) = await AdminTokenFile.ReadAdoptCommandAsync(
            machine.Data,
            AdminTokenFile.ListPendingTokenIds(machine.Data)[0],
            CancellationToken.None
        );
        var now = TimeProvider.System.GetUtcNow();
        var token = new AccessToken(id, TokenUse.Api, hash, Caller.Anonymous, "test", now, null);
        foreach (
            var (known, isValid) in new[]
            {
                (token with { Hash = new string('0', 64) }, false),
                (token, true),
                (token with { RevokedAt = now }, false),
            }
        )
        {
            new OfflineTokens(machine.Data, TimeProvider.System).Save(
                TokenState.Empty.Apply(new TokenEntry([known], []))
            );
            foreach (var command in (string[])["doctor", "job list"])
            {
                var output = $"{await machine.DcronAsync(command)}";
                Assert.Contains(
                    isValid ? "cluster.json cannot be used" : "has an invalid configuration",
                    output,
                    StringComparison.Ordinal
                );
                Assert.Equal(isValid, output.Contains("payroll", StringComparison.Ordinal));
            }
        }
    }
}
