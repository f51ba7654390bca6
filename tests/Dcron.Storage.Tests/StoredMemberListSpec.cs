using Dcron.Core.Membership;
using Dcron.Storage.Formats;

namespace Dcron.Storage.Tests;

/// <summary>The JSON here was stored by the first version with a membership table. Every later version must be able to
/// read it.</summary>
public sealed class StoredMemberListSpec
{
    private const string MembershipTableJson = """
        {"cluster":"c1","name":"payroll","number":2,"members":[{"process":-5,"name":"a","address":"10.0.0.1:4053"}],"changes":[
        {"id":"x","kind":1,"by":"a","why":"the store is new","at":"2026-11-24T12:00:00+00:00","nodes":[{"process":-5,"name":"a","address":"10.0.0.1:4053"}],"number":1,"free":true},
        {"id":"y","kind":4,"by":"a","why":"it has crashed","at":"2026-11-24T12:00:01+00:00","nodes":[{"process":7,"name":"b","address":"10.0.0.2:4053"}],"number":2}]}
        """;

    private const string HeartbeatJson =
        """{"node":{"process":-5,"name":"a","address":"10.0.0.1:4053"},"count":3,"belongs":true}""";

    [Fact]
    public void Round_trips_the_format_of_the_first_version()
    {
        var list = StoredMemberList.Deserialize(MembershipTableJson);

        Assert.Equal(
            (2, "a", ListChangeKind.TakenOut),
            (list.Number, Assert.Single(list.Members).Name, list.Changes[1].Kind)
        );
        Assert.Equal((true, false), (list.Changes[0].Free, list.Changes[1].Free));
        Assert.Equal(MembershipTableJson.ReplaceLineEndings(""), StoredMemberList.Serialize(list));
        Assert.Equal(
            HeartbeatJson,
            StoredMemberList.SerializeHeartbeat(StoredMemberList.DeserializeHeartbeat(HeartbeatJson))
        );
    }

    [Fact]
    public void Stores_the_interval_and_the_lease_trace_of_a_heartbeat()
    {
        var beat = StoredMemberList.DeserializeHeartbeat(HeartbeatJson) with
        {
            Interval = TimeSpan.FromSeconds(0.5),
            LeaseTrace = new LeaseTrace(2, TimeSpan.Zero),
        };

        Assert.Equal(beat, StoredMemberList.DeserializeHeartbeat(StoredMemberList.SerializeHeartbeat(beat)));
    }

    [Fact]
    public void Ignores_JSON_properties_added_by_a_later_version() =>
        Assert.Equal(
            2,
            StoredMemberList
                .Deserialize(
                    MembershipTableJson.Replace(
                        "{\"cluster\"",
                        "{\"region\":{\"eu\":[1]},\"cluster\"",
                        StringComparison.Ordinal
                    )
                )
                .Number
        );
}
