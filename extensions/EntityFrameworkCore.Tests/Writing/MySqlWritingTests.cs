namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>Runs this folder's tests on MySQL.</summary>
[Trait("Category", "Long")]
public sealed class MySqlWritingTests
{
    [Fact(Timeout = Hang.Test)]
    public Task Offline_writes_merge_by_property() =>
        new WriteTests().Offline_writes_merge_by_property_and_pass_through_the_apps_rule_and_SaveChanges(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task Each_bad_value_is_refused_with_a_reason() =>
        new WriteTests().Each_bad_value_is_refused_with_a_reason_and_does_not_block_the_next_write(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task A_refusal_has_a_code_and_a_column() =>
        new RefusalCodeTests().A_refusal_has_a_code_and_names_the_column_at_fault_by_its_name_on_devices(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task A_modified_client_cannot_reach_a_row_outside_its_scope() =>
        new CheatingTests().A_modified_client_cannot_reach_a_row_outside_its_scope_or_set_a_read_only_column(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task A_deletion_does_not_cascade_to_rows_outside_the_scope() =>
        new DeletionTests().A_deletion_does_not_cascade_to_rows_outside_the_scope(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task A_deletion_in_a_tree_changes_no_row_of_another_user() =>
        new DeletionTests().A_deletion_in_a_tree_neither_deletes_nor_unlinks_another_users_row(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task The_rows_of_a_transaction_are_saved_together() =>
        new BatchTests().The_rows_of_a_transaction_are_saved_together_once_and_are_judged_on_the_result(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task A_transaction_is_refused_whole() =>
        new BatchTests().A_transaction_is_refused_whole_and_no_step_of_it_opens_a_door_for_the_next(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task Concurrent_orders_each_get_the_next_number() =>
        new BatchTests().Concurrent_orders_each_get_the_next_number_and_never_oversell(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task A_database_without_migrations_gets_the_packages_tables() =>
        new Mapping.RowTablesTests().A_database_without_migrations_gets_only_the_packages_tables_by_a_call_or_a_script(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task A_comparison_publishes_no_order_without_its_line() => new Publishing.WholeTransactionTests()
        .A_comparison_that_meets_a_commit_in_each_reading_publishes_no_order_without_its_line(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task A_read_only_database_makes_writes_wait() =>
        new OutageTests().A_database_that_is_down_makes_writes_wait_even_if_Explain_has_a_reason_for_everything(Provider.MySql);

    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    public Task An_addition_whose_commit_has_an_unknown_outcome_is_applied_once(bool isCommitted) =>
        new OutageTests().An_addition_whose_commit_fails_with_an_unknown_outcome_is_applied_once(Provider.MySql, isCommitted);

    [Fact(Timeout = Hang.Test)]
    public Task Old_writes_reach_a_reloaded_row_but_no_other_row_with_its_id() =>
        new ReturningIdTests().Old_writes_reach_a_reloaded_row_but_no_other_row_with_its_id(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task A_text_key_that_returns_with_other_values_gets_no_old_write() =>
        new NaturalKeyTests().A_text_key_that_returns_with_other_values_gets_no_old_edit_or_deletion(Provider.MySql);
}
