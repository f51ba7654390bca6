namespace Dcron.SystemTests.StoredData;

/// <summary>The jobs and calendars of an archived store, covering every kind of stored data. <c>&lt;node&gt;</c> is
/// replaced by the node's own URL.</summary>
internal static class StoredJobs
{
    /// <summary>Created with <c>PUT /api/calendars/{name}</c>.</summary>
    public static readonly IReadOnlyDictionary<string, string> Calendars = new Dictionary<string, string>
    {
        ["holidays"] =
            """{"description":"Feiertage in Köln","dates":["01-01","2026-12-24","2030-01-02"],"weekly":["sat","sun"],"timezone":"Europe/Berlin"}""",
        ["nights"] = """{"windows":[{"start":"0 22 * * *","duration":"8h","timezone":"Europe/Berlin"}]}""",
        ["freeze"] = """{"blackout":true,"appliesTo":{"labels":{"team":"billing"}},"dates":["2030-12-31"]}""",
    };

    /// <summary>Jobs with no unfinished runs when the store is archived. Created with <c>PUT
    /// /api/jobs/{name}</c>.</summary>
    public static readonly IReadOnlyDictionary<string, string> Settled = new Dictionary<string, string>
    {
        ["full"] = """
            {"description":"Alles unter /srv, \"täglich\" <b>, =1+1","owner":{"name":"Jörg Weiß","email":"ops@example.org"},"labels":{"empty":"","größe":"XL, rot","team":"billing"},
             "schedule":"0 3 * * MON-FRI","timezone":"Europe/Berlin","startsAt":"2099-01-01T00:00:00Z","expiresAt":"2100-01-01T00:00:00Z","jitter":"5m","calendars":["holidays","nights"],
             "onExcluded":"next","overlap":"queue","misfire":{"policy":"all","window":"2h"},"retry":{"attempts":3,"delay":"1s","backoff":1.5,"maxDelay":"1m","jitter":0.25,"otherNode":true},
             "timeout":"2h","killGrace":"3s","onLost":"rerun","priority":5,"history":{"maxAge":"none"},"target":{"tags":{"dc":"eu"},"place":"least-running","wait":"5m"},
             "work":{"kind":"shell","command":"echo \"$GREETING\"","shell":"/bin/bash","environment":{"GREETING":"Grüße = \"x\" | y"},"stdin":"a\nb\n","workingDirectory":"/tmp","memoryLimit":"512MiB"}}
            """,
        ["revised"] = """{"schedule":"@manually","work":{"kind":"shell","arguments":["/bin/echo","first"]}}""",
        ["fails"] =
            """{"schedule":"@manually","retry":{"attempts":2,"delay":"1s"},"work":{"kind":"shell","command":"echo größer; exit 3"}}""",
        ["times-out"] =
            """{"schedule":"@manually","timeout":"1s","killGrace":"1s","work":{"kind":"shell","command":"sleep 30"}}""",
        ["killed"] =
            """{"schedule":"@manually","timeout":"30m","work":{"kind":"shell","command":"echo begun; sleep 30"}}""",
        ["copies"] =
            """{"schedule":"@manually","copyOutput":[{"to":"log"}],"work":{"kind":"shell","command":"echo copied"}}""",
        ["web"] =
            """{"schedule":"@manually","work":{"kind":"http","url":"<node>/health","headers":{"X-A":"b"},"expectedStatus":[200,204]}}""",
        ["foreign"] =
            """{"schedule":"@manually","work":{"kind":"foreign","executor":"kafka","config":{"topic":"t"},"reason":"Dcron has no kafka"}}""",
        ["once"] = """{"schedule":"@at 2099-01-31T07:00:00Z","ephemeral":true,"work":{"kind":"noop"}}""",
        ["at-boot"] = """{"schedule":"@reboot","work":{"kind":"noop"}}""",
        ["büro-"] =
            """{"schedule":"0 0 1 1 * | 30 4 13 2 *","timezone":"America/New_York","startsAt":"2099-01-01T00:00:00Z","ignoreBlackouts":true,"work":{"kind":"noop"}}""",
        ["paused"] = """{"schedule":"@hourly","labels":{"pool":"web"},"work":{"kind":"noop"}}""",
        ["paused-by-label"] = """{"schedule":"@hourly","labels":{"pool":"moving"},"work":{"kind":"noop"}}""",
        ["skips"] =
            """{"schedule":"* * * * * *","overlap":"skip","misfire":{"policy":"skip"},"work":{"kind":"shell","command":"sleep 2.5"}}""",
        ["backfilled"] =
            """{"schedule":"0 5 1 1 *","history":{"maxAge":"none"},"misfire":{"policy":"skip"},"work":{"kind":"shell","command":"echo \"due $DCRON_DUE_TIME\""}}""",
        ["backfill-held"] =
            """{"schedule":"0 6 1 1 *","history":{"maxAge":"none"},"misfire":{"policy":"skip"},"work":{"kind":"noop"}}""",
    };

    /// <summary>Created with <c>POST /v1/jobs</c>, in the format of Dkron clients.</summary>
    public static readonly IReadOnlyDictionary<string, string> DkronJobs = new Dictionary<string, string>
    {
        ["dk-job"] = """
            {"name":"dk-job","displayname":"Täglicher Bericht für Köln","schedule":"0 30 4 1 1 *","timezone":"Europe/Berlin","owner":"Jörg Weiß","owner_email":"ops@example.org","concurrency":"forbid",
             "retries":2,"tags":{"dc":"eu:1"},"metadata":{"team":"billing","ort":"Köln"},"executor":"shell","starts_at":"2099-01-01T00:00:00Z",
             "executor_config":{"command":"echo \"größer\"","shell":"true","env":"LANG=C.UTF-8","timeout":"10m","unknown":"kept"}}
            """,
        ["dk-child"] =
            """{"name":"dk-child","schedule":"@manually","parent_job":"dk-job","executor":"http","executor_config":{"url":"<node>/health","method":"GET"},"processors":{"log":{"forward":"true"}}}""",
        ["dk-kafka"] =
            """{"name":"dk-kafka","schedule":"@manually","executor":"kafka","executor_config":{"topic":"t","brokerAddress":"b:9092"}}""",
    };

    /// <summary>Jobs that have unfinished work when their node is killed.</summary>
    public static readonly IReadOnlyDictionary<string, string> Pending = new Dictionary<string, string>
    {
        ["retries"] =
            """{"schedule":"@manually","retry":{"attempts":2,"delay":"1h","maxDelay":"1h"},"work":{"kind":"shell","command":"test $DCRON_ATTEMPT = 2"}}""",
        ["lost"] =
            """{"schedule":"@manually","timeout":"1h","labels":{"pool":"db"},"work":{"kind":"shell","command":"sleep 120"}}""",
        ["reruns"] =
            """{"schedule":"@manually","timeout":"1h","onLost":"rerun","work":{"kind":"shell","command":"test $DCRON_ATTEMPT = 2 || sleep 120"}}""",
        ["waits"] = """{"schedule":"@manually","labels":{"pool":"db"},"priority":7,"work":{"kind":"noop"}}""",
        ["nightly"] =
            """{"schedule":"0 0 * * *","misfire":{"policy":"latest","window":"366d"},"work":{"kind":"noop"}}""",
        ["root"] = """{"schedule":"@manually","work":{"kind":"noop"}}""",
        ["extract"] = """{"after":{"jobs":["root"]},"work":{"kind":"noop"}}""",
        ["stock"] = """{"after":{"jobs":["root"]},"labels":{"pool":"db"},"work":{"kind":"noop"}}""",
        ["report"] = """{"after":{"jobs":["extract","stock"],"join":"all"},"work":{"kind":"noop"}}""",
        ["burst"] = """{"schedule":"@manually","work":{"kind":"noop"}}""",
        ["after-burst"] = """{"after":{"jobs":["burst"],"on":"done"},"work":{"kind":"noop"}}""",
    };

    public static IEnumerable<string> Names => Settled.Keys.Concat(DkronJobs.Keys).Concat(Pending.Keys);

    /// <summary>The <c>--set</c> values that the writing and the reading node share.</summary>
    public static readonly string[] Settings =
    [
        "dcron.node.tags.dc=eu",
        "dcron.history.max-age=0s",
        "dcron.scheduler.no-node-grace=10m",
        "dcron.limits.labels.\"pool=db\"=1",
        "dcron.client.timeout=25s",
    ];

    public const string Node = "golden";

    /// <summary>An executor that joined, was drained and then stopped.</summary>
    public const string OtherNode = "silver";
}
