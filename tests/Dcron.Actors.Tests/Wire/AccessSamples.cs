using Dcron.Actors.Protocol;
using Dcron.Core.Access;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

internal static class AccessSamples
{
    private static Caller Deployer =>
        new(CallerKind.Token, "deploy", Role.Editor, [new("team", "web")])
        {
            Subject = "s1",
            TokenId = "t1",
            ExpiresAt = Noon,
        };

    public static AccessToken FirstToken =>
        new(
            "t0",
            TokenUse.Api,
            "ab12",
            new Caller(CallerKind.Token, "admin", Role.Administrator, []),
            "",
            BeforeNoon,
            null
        );

    private static AccessToken EndedSession =>
        new("t2", TokenUse.Web, "cd34", Deployer, "deploy", BeforeNoon, Noon)
        {
            Parent = "t1",
            LastUsedAt = BeforeNoon,
            RevokedAt = Noon,
        };

    public static (string, object)[] CreateAll() =>
        [
            ("aob", new OnBehalf(Deployer, new JobCommand.Pause(BackupId, "the disk is full"))),
            ("ate", new TokenEntry([FirstToken, EndedSession], ["t9"])),
            (
                "atc",
                new TokenCommand.Create(
                    Deployer,
                    "t3",
                    "ef56",
                    new TokenRequest("ci", Role.Operator, [new("team", "web")], TimeSpan.FromDays(30))
                )
            ),
            (
                "atc.ever",
                new TokenCommand.Create(Caller.Anonymous, "t3", "ef56", new TokenRequest("ci", Role.Viewer, [], null))
            ),
            ("atb", new TokenCommand.Begin(Deployer, "t2", "cd34", TokenUse.Cli)),
            ("ato", new TokenCommand.Adopt("t0", "ab12")),
            ("atr", new TokenCommand.Revoke(Deployer, "ci")),
            ("atl", new TokenCommand.List(Deployer)),
            ("ata", new TokenAnswer([EndedSession]) { Unreached = ["node-2"] }),
            ("ata.refused", new TokenAnswer([]) { Fault = TokenFault.Conflict, Refusal = "the name is taken" }),
            ("atf", new FollowTokens(7, ["t1"])),
            ("att", new TokensUpdate(7, new TokenEntry([FirstToken], []), [1, 2, 3])),
            ("att.same", new TokensUpdate(7, null, [1, 2, 3])),
        ];
}
