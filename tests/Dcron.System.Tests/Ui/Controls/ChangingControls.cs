using System.Text.RegularExpressions;
using Dcron.SystemTests.Alerts;
using Dcron.SystemTests.Changes;
using Dcron.SystemTests.RunReports;
using Dcron.SystemTests.Ui.Access;

namespace Dcron.SystemTests.Ui.Controls;

/// <summary>The buttons that change the cluster, each with a test of its effect while a label is selected.
/// <see cref="CrawlSpec"/> clicks all other buttons, and fails if one of them changes something.</summary>
internal static class ChangingControls
{
    private static readonly (string OnPage, string InDialog, string Test)[] Rows =
    [
        ("", "Run|Kill|Delete output", nameof(JobControlsSpec.Runs_and_kills_a_job_and_deletes_its_output)),
        (
            "Undo",
            @"(Run|Pause|Resume|Edit|Delete) \d+ jobs?( now)?|Undo|Undo change",
            nameof(JobControlsSpec.Bulk_actions_change_only_the_listed_jobs)
        ),
        ("Stop", "Stop", nameof(JobControlsSpec.Stop_leaves_the_remaining_jobs_of_a_bulk_action_alone)),
        ("Restore|Restore job", @"Restore \d+ jobs", nameof(JobControlsSpec.Restores_deleted_jobs)),
        ("Create job|Save", "", nameof(JobControlsSpec.Creates_edits_and_duplicates_a_job)),
        (@"Import \d+ jobs?", "", nameof(JobControlsSpec.Imports_a_crontab_with_its_zone_and_user)),
        (@"Start \d+ runs?|Cancel remaining runs", "", nameof(JobControlsSpec.Starts_and_cancels_a_backfill)),
        (
            "(Una|A)cknowledge: .*|Close alert: .*|End silence: .*",
            "Create silence|Rerun",
            nameof(JobControlsSpec.Acknowledges_silences_and_reruns_a_failure)
        ),
        (
            "Resume .+",
            "Pause jobs|Pause the whole cluster",
            nameof(ClusterControlsSpec.Pauses_the_selected_label_or_else_the_whole_cluster)
        ),
        (
            "Save",
            "(Save|Delete) calendar .*|(Und|D)rain node",
            nameof(ClusterControlsSpec.Saves_and_deletes_a_calendar_and_drains_a_node)
        ),
        (
            "Save|Save and test|Test .*|Send test: .*",
            "Yes, delete",
            nameof(ClusterControlsSpec.Saves_tests_and_deletes_a_channel)
        ),
        (
            "Show a login token|Sign out",
            "Create token|Yes, revoke",
            nameof(ClusterControlsSpec.Creates_and_revokes_tokens_and_signs_out)
        ),
        (
            "",
            "Create invitation|Yes, revoke",
            nameof(SignedInPagesSpec.An_administrator_uses_SSO_manages_tokens_and_nodes_audits_and_signs_out)
        ),
        (
            "",
            "Yes, retire",
            nameof(FailoverSpec.An_open_page_shows_the_new_scheduler_after_a_failover_and_reconnects_to_its_node)
        ),
        ("", "Hand over", nameof(NodesPageSpec.Hands_over_scheduling)),
        (@"Copy \d+ jobs?", "", nameof(DkronImportSpec.Previews_Dkron_jobs_and_imports_them_paused)),
        (
            "Send now: .*",
            "",
            nameof(AlertsPageSpec.Notifies_the_owner_of_a_failed_workflow_its_recovery_and_an_SLA_violation)
        ),
        (
            "",
            @"Spread \d+ jobs?",
            nameof(ChangeScenariosSpec.Staggers_the_start_times_of_the_jobs_in_a_selected_hour_and_undoes_the_change)
        ),
        ("Rerun", "", nameof(RunReportScenarioSpec.A_failed_workflow_is_shown_explained_and_rerun_for_its_due_time)),
        ("", "Acknowledge", nameof(JobControlsSpec.Acts_on_all_jobs_of_one_cause)),
        ("Yes, run .*", "", nameof(DiamondRepairSpec.Queued_reruns_continue_in_order_after_the_page_is_closed)),
        ("Run only the latest", "", nameof(DiamondRepairSpec.Reruns_only_the_latest_due_time)),
        (
            "",
            "Mark and continue",
            nameof(DiamondRepairSpec.Marks_failed_branches_as_succeeded_from_the_execution_page_and_the_report)
        ),
    ];

    private static readonly Regex PageButtons = MatchAny(Rows.Select(row => row.OnPage));
    private static readonly Regex DialogButtons = MatchAny(Rows.Select(row => row.InDialog));

    public static bool Contains(string name, bool isInDialog) =>
        (isInDialog ? DialogButtons : PageButtons).IsMatch(name);

    private static Regex MatchAny(IEnumerable<string> names) =>
        new($"^({string.Join('|', names.Except([""]))})$", RegexOptions.ExplicitCapture, Patience);
}
