using Akka.Persistence.Etcd.Keys;
using CsCheck;
using Google.Protobuf;

namespace Akka.Persistence.Etcd.Tests.Keys;

public sealed class EtcdKeysSpec
{
    private static readonly EtcdKeys Keys = new("akka/");

    // Ids consist mostly of characters that could break the key encoding.
    private static readonly Gen<string> Ids = Gen.OneOf(
            Gen.Const("/"),
            Gen.Const("%"),
            Gen.Const("0"),
            Gen.Const("a"),
            Gen.Const("\n"),
            Gen.Const("2F"),
            Gen.Const("ü"),
            Gen.Const("-")
        )
        .Array[1, 6]
        .Select(string.Concat);

    [Fact]
    public void An_event_key_is_only_in_the_range_of_its_own_id() =>
        Gen.Select(Ids, Ids, Gen.Long[0, long.MaxValue])
            .Seeded()
            .Sample(
                (a, b, number) =>
                {
                    var key = Keys.EventKey(a, number);
                    Assert.Equal(
                        a == b,
                        Compare(key, Keys.EventKey(b, 0)) >= 0 && Compare(key, Keys.EventsRangeEnd(b)) < 0
                    );
                }
            );

    [Fact]
    public void Event_keys_sort_by_sequence_number_and_round_trip() =>
        Gen.Select(Ids, Gen.Long[0, long.MaxValue], Gen.Long[0, long.MaxValue])
            .Seeded()
            .Sample(
                (id, x, y) =>
                {
                    Assert.Equal(
                        Math.Sign(x.CompareTo(y)),
                        Math.Sign(Compare(Keys.EventKey(id, x), Keys.EventKey(id, y)))
                    );
                    Assert.Equal(x, EtcdKeys.ParseSequenceNr(Keys.EventKey(id, x)));
                }
            );

    [Fact]
    public void Ids_and_tags_round_trip_through_keys() =>
        Gen.Select(Ids, Ids)
            .Seeded()
            .Sample(
                (id, tag) =>
                {
                    Assert.Equal(id, Keys.ParsePersistenceId(Keys.PersistenceIdKey(id)));
                    Assert.Equal(tag, EtcdKeys.ParseTag(Keys.TagMarkerKey(id, tag)));
                    Assert.Equal(id, EtcdKeys.ParseEventPersistenceId(Keys.TagIndexKey(tag, id, 7)));
                }
            );

    private static int Compare(ByteString x, ByteString y) => x.Span.SequenceCompareTo(y.Span);
}
