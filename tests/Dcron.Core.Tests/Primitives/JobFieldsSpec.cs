using System.Collections.Immutable;
using System.Reflection;
using Dcron.Core.Definitions;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Tests.Rules;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Primitives;

public sealed class JobFieldsSpec
{
    private static readonly JobDefinition EverySecond = Story.Definition("* * * * * *");

    // Release 0.2.0 has these fields. Never add to this list.
    private static readonly string[] Format2Fields =
    [
        "JobDefinition: Name Description Labels Schedule Overlap Timeout KillGrace OnLost StartsAt ExpiresAt Ephemeral Priority Foreign",
        "JobDefinition: Calendars OnExcluded IgnoreBlackouts Jitter",
        "ShellWork: Command Arguments Shell WorkingDirectory Environment User Stdin MemoryLimit OutputEncoding MarkStderr",
        "HttpWork: Method Url Headers Body ExpectedStatus AnyStatus ExpectedBody Verbose Remark NewConnection",
        "HttpTls: SkipVerify CaFile CertificateFile KeyFile",
        "ForeignWork: Executor Config Reason",
        "ConnectorWork: Connector Fields",
        "Owner: Name Email",
        "JobInput: Name Kind Description Choices Default",
        "Target: Tags Nodes Place Wait",
        "MisfirePolicy: Policy Window",
        "RetryPolicy: Attempts Delay Backoff MaxDelay Jitter OtherNode",
        "HistoryPolicy: Keep MaxAge",
        "OutputCopy: To Folder InHistory BodyOnly",
        "Expectations: DoneBy TimeZone StartsWithin RunsAtMost RunsAtLeast",
    ];

    [Fact]
    public void Every_field_of_a_job_is_classified() =>
        Assert.All(Fields(typeof(JobDefinition)), field =>
            Assert.True(
                field.Traits is not null,
                $"{field.Name} needs [JobField], or its type needs [JobPart] and a [JobField] on each property."
            )
        );

    [Fact]
    public void A_field_that_release_0_2_0_lacks_needs_a_newer_format()
    {
        var released =
            from line in Format2Fields
            let parts = line.Split(": ")
            from name in parts[1].Split(' ')
            select $"{parts[0]}.{name}";
        // In a document, this is only the presence of maxAge.
        released = released.Append("HistoryPolicy.IsDefaultAgeExplicit");

        Assert.All(Fields(typeof(JobDefinition)).ExceptBy(released, field => field.Name), field =>
            Assert.True(
                field.Traits?.MinStorageFormat >= 3,
                $"Release 0.2.0 cannot read a document with {field.Name}: declare its MinStorageFormat."
            )
        );
    }

    [Fact]
    public void Masking_covers_every_secret_field() => Assert.All(Fields(typeof(JobDefinition)), field => Assert.True(
                field.Traits?.Secrecy switch
                {
                    Secrecy.Secret => !field.InList
                        && (
                            field.Type == typeof(string)
                            || field.Type == typeof(ImmutableSortedDictionary<string, string>)
                        ),
                    Secrecy.Custom => field.Name
                        is "JobInput.Default"
                            or "ConnectorWork.Fields"
                            or "ForeignWork.Reason",
                    _ => true,
                },
                $"Only texts and maps outside lists are masked by their declaration. {field.Name} needs Secrecy.Custom, a rule in Masking and its name here."
            ));

    [Fact]
    public void A_field_without_attributes_is_masked_rearms_attempts_and_disables_the_fast_path()
    {
        var job = EverySecond with { Work = new UnannotatedWork { Forgotten = "sesame" } };

        Assert.Equal([("work.forgotten", "sesame")], JobFields.Secret.GetTextValues(job));
        Assert.Equal(new UnannotatedWork { Forgotten = "***" }, JobFields.Secret.ReplaceTextValues(job, "***").Work);
        Assert.False(job.HasSameWorkAndTiming(job with { Work = new UnannotatedWork() }));
        Assert.False(IsSteady(job));
        Assert.False(IsSteady(job with { Work = new UnannotatedWork() }));
    }

    [Fact]
    public void A_new_field_affects_the_fast_path_and_format_only_when_set()
    {
        var unset = EverySecond with { Work = new NewWork() };
        var set = EverySecond with { Work = new NewWork { IsNew = true } };

        Assert.Equal((true, (string?)null), (IsSteady(unset), JobFormats.FindFeatureRequiringFormat3(unset)));
        Assert.Equal((false, (string?)"work.isNew"), (IsSteady(set), JobFormats.FindFeatureRequiringFormat3(set)));
        Assert.True(unset.HasSameWorkAndTiming(set));
        Assert.NotEqual(unset, set);
    }

    [Fact]
    public void Ephemeral_and_round_robin_jobs_stay_off_the_fast_path()
    {
        Assert.True(
            IsSteady(
                EverySecond with
                {
                    Priority = 5,
                    Timeout = TimeSpan.FromMinutes(1),
                    Work = new ShellWork { Command = "true" },
                }
            )
        );
        Assert.False(IsSteady(EverySecond with { Ephemeral = true }));
        Assert.False(
            IsSteady(EverySecond with { Target = Target.AnyOneNode with { Place = PlacementPolicy.RoundRobin } })
        );
    }

    [Fact]
    public void Editing_a_nested_field_rearms_according_to_its_attribute()
    {
        var job = EverySecond with
        {
            Work = new HttpWork { Url = "https://example.org" },
            CopyOutput = [new OutputCopy(OutputPlace.Log)],
        };

        Assert.True(
            job.HasSameWorkAndTiming(
                job with
                {
                    Retry = job.Retry with { Attempts = 3 },
                    CopyOutput = [new OutputCopy(OutputPlace.Log)],
                }
            )
        );
        Assert.False(
            job.HasSameWorkAndTiming(
                job with
                {
                    Work = (HttpWork)job.Work with { Tls = HttpTls.Default with { SkipVerify = true } },
                }
            )
        );
        Assert.False(
            job.HasSameWorkAndTiming(job with { CopyOutput = [new OutputCopy(OutputPlace.Log) { BodyOnly = true }] })
        );
        Assert.False(job.HasSameWorkAndTiming(job with { CopyOutput = [] }));
        Assert.False(job.HasSameWorkAndTiming(job with { Work = new NoopWork() }));
    }

    private static bool IsSteady(JobDefinition job)
    {
        var story = Story.Create(EverySecond);
        return SteadyJob.TryCreate(story.Job with { Definition = job }, story.PlanningContext) is not null;
    }

    private static IEnumerable<Field> Fields(Type part, bool inList = false) =>
        from type in typeof(JobDefinition).Assembly.GetTypes()
        where type.IsAssignableTo(part)
        from property in type.GetProperties()
        where property.SetMethod is { IsPublic: true }
        let held = property.PropertyType.GenericTypeArguments is [var item] ? item : property.PropertyType
        from field in held.IsDefined(typeof(JobPartAttribute))
            ? Fields(held, inList || held != property.PropertyType)
            :
            [
                new Field(
                    $"{type.Name}.{property.Name}",
                    property.PropertyType,
                    property.GetCustomAttribute<JobFieldAttribute>(),
                    inList
                ),
            ]
        select field;

    private sealed record Field(string Name, Type Type, JobFieldAttribute? Traits, bool InList);

    private sealed record UnannotatedWork : WorkSpec
    {
        public override string Kind => "careless";

        public string? Forgotten { get; init; }
    }

    private sealed record NewWork : WorkSpec
    {
        public override string Kind => "new";

        [JobField(Secrecy.Public, OnEdit.KeepArmed, MinStorageFormat = 3)]
        public bool IsNew { get; init; }
    }
}
