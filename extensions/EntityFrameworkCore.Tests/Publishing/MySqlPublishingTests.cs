namespace Hhs.EntityFrameworkCore.Tests.Publishing;

/// <summary>Runs this folder's tests on MySQL.</summary>
[Trait("Category", "Long")]
public sealed class MySqlPublishingTests
{
    [Fact(Timeout = Hang.Test)]
    public Task Navigations_are_followed_to_the_affected_scopes() =>
        new AffectedScopesTests().Navigations_are_followed_to_an_entity_with_a_composite_key(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task An_edit_reads_only_its_rows() => new PartialComparisonTests().A_change_in_a_large_scope_reads_only_a_few_rows(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task One_row_brings_its_transactions() =>
        new PartialComparisonTests().One_row_brings_the_other_rows_of_the_transactions_that_the_map_lacks(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task A_refresh_publishes_raw_changes_once() =>
        new ComparisonTests().A_first_sync_has_the_rows_and_a_refresh_publishes_raw_changes_once(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task A_request_waits_for_a_foreign_lease() =>
        new ComparisonTests().A_request_waits_for_a_foreign_lease_and_publishing_the_id_does_not_touch_an_offline_edit(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task A_reassigned_visit_moves_without_a_pass() =>
        new InterceptorTests().A_reassigned_visit_moves_with_its_client_and_task_without_a_pass(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task A_transaction_is_published_after_its_commit() =>
        new InterceptorTests().A_transaction_is_published_after_its_commit_and_a_rollback_is_not_compared(Provider.MySql);
}
