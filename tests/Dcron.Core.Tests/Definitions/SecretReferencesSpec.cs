using Dcron.Core.Definitions;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Definitions;

public sealed class SecretReferencesSpec
{
    private const string Reference = "${secret:db}";

    [Fact]
    public void Warns_where_a_secret_is_not_substituted_or_is_unsafe()
    {
        WorkSpec[] works =
        [
            new ShellWork { Command = "login " + Reference },
            new ShellWork { Arguments = [Reference] },
            new HttpWork { Url = "https://example.test/" + Reference },
            new ShellWork { Arguments = ["login", Reference] },
            new ShellWork { Command = "echo ${secret:-none}", Stdin = Reference },
        ];

        Assert.Equal(
            ["work.command", "work.arguments", "work.url", "work.arguments"],
            works.SelectMany(FieldsWithWarnings)
        );
        Assert.Equal(
            [true, true, true, false, false],
            works.Select(work => work == SecretReferences.Resolve(work, _ => "value"))
        );

        static IEnumerable<string> FieldsWithWarnings(WorkSpec work) =>
            SecretReferences.GetWarnings(work).Select(warning => warning.Split(':')[0]);
    }

    [Fact]
    public void Inserts_a_secret_value_literally_without_further_substitution() =>
        Assert.Equal(
            new ShellWork { Stdin = "$0" + Reference },
            SecretReferences.Resolve(new ShellWork { Stdin = Reference }, _ => "$0" + Reference)
        );
}
