using Dcron.Core.Definitions;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Definitions;

public sealed class SecretReferencesSpec
{
    private const string Named = "${secret:db}";

    [Fact]
    public void Warns_where_a_secret_is_not_substituted_or_is_unsafe()
    {
        WorkSpec[] works =
        [
            new ShellWork { Command = "login " + Named }, new ShellWork { Arguments = [Named] }, new HttpWork { Url = "https://example.test/" + Named },
            new ShellWork { Arguments = ["login", Named] }, new ShellWork { Command = "echo ${secret:-none}", Stdin = Named },
        ];

        Assert.Equal(["work.command", "work.arguments", "work.url", "work.arguments"], works.SelectMany(Warned));
        Assert.Equal([true, true, true, false, false], works.Select(work => work == SecretReferences.Resolve(work, _ => "value")));

        static IEnumerable<string> Warned(WorkSpec work) => SecretReferences.Warnings(work).Select(warning => warning.Split(':')[0]);
    }

    [Fact]
    public void Inserts_a_secret_value_literally_without_further_substitution() =>
        Assert.Equal(new ShellWork { Stdin = "$0" + Named }, SecretReferences.Resolve(new ShellWork { Stdin = Named }, _ => "$0" + Named));
}
