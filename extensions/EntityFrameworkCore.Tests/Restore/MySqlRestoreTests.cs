namespace Hhs.EntityFrameworkCore.Tests.Restore;

/// <summary>Runs this folder's tests on MySQL.</summary>
[Trait("Category", "Long")]
public sealed class MySqlRestoreTests
{
    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    public Task Restored_tables_pause_the_sync_and_their_lost_writes_are_reported(bool isRunning) =>
        new RestoreTests().Restored_tables_pause_the_sync_and_their_lost_writes_are_reported(Provider.MySql, isRunning);

    [Fact(Timeout = Hang.Test)]
    public Task An_operator_can_read_the_lost_writes_and_resume_with_SQL() =>
        new RestoreTests().An_operator_with_only_the_log_and_SQL_can_read_the_lost_writes_and_resume(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task After_a_restore_of_both_stores_the_writes_of_devices_are_reported() =>
        new RestoreTests().After_a_restore_of_both_stores_the_writes_that_early_and_late_devices_bring_back_are_reported(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task A_restore_to_before_a_forgetting_reports_the_rows_that_differ() =>
        new RestoreTests().A_restore_to_before_a_forgetting_reports_the_rows_that_differ(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task A_lost_write_is_reported_even_if_it_lost_a_conflict() =>
        new RestoreTests().A_lost_write_is_reported_even_if_it_lost_a_conflict_in_the_map(Provider.MySql);

    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    public Task A_lost_or_restored_Hhs_store_alone_raises_no_alarm(bool hasBackup) =>
        new FalseAlarmTests().A_lost_or_restored_Hhs_store_alone_raises_no_alarm_even_if_the_receipts_are_pruned(Provider.MySql, hasBackup);

    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    public Task An_old_offline_edit_does_not_hit_the_row_that_reuses_its_id(bool isReusedBeforeTheStart) =>
        new ReusedIdTests().An_old_offline_edit_does_not_hit_the_row_that_reuses_its_id(Provider.MySql, isReusedBeforeTheStart);
}
