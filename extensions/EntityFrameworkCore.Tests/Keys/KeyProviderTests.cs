namespace Hhs.EntityFrameworkCore.Tests.Keys;

/// <summary>Runs this folder's tests on the databases that they leave out.</summary>
[Trait("Category", "Long")]
public sealed class KeyProviderTests
{
    [Theory(Timeout = Hang.Test), InlineData(Provider.Postgres), InlineData(Provider.MySql)]
    public Task Keys_of_each_type_are_found(Provider provider) => new KeyTypeTests().A_row_is_found_by_the_one_spelling_of_its_key_whatever_its_type(provider);

    [Theory(Timeout = Hang.Test), InlineData(Provider.Postgres), InlineData(Provider.MySql)]
    public Task A_device_adds_edits_and_deletes_lines(Provider provider) =>
        new CompositeKeyTests().A_device_adds_edits_and_deletes_lines_and_an_old_write_never_reaches_a_line_that_was_added_again(provider);

    [Theory(Timeout = Hang.Test), InlineData(Provider.Postgres), InlineData(Provider.MySql)]
    public Task A_modified_client_gains_nothing_by_a_part_of_a_key(Provider provider) =>
        new CompositeKeyTests().A_modified_client_reaches_no_row_outside_its_scope_through_a_part_of_a_key(provider);

    [Theory(Timeout = Hang.Test), InlineData(Provider.Postgres), InlineData(Provider.MySql)]
    public Task A_composite_reference_travels_in_one_column(Provider provider) =>
        new CompositeKeyTests().A_composite_reference_travels_in_one_column_and_changes_only_the_parts_that_devices_may_set(provider);

    [Theory(Timeout = Hang.Test), InlineData(Provider.Postgres), InlineData(Provider.MySql)]
    public Task A_device_adds_and_removes_tags(Provider provider) =>
        new LinkTests().A_device_adds_and_removes_tags_within_its_scope_and_gets_the_links_that_the_app_saves(provider);

    [Theory(Timeout = Hang.Test), InlineData(Provider.Postgres), InlineData(Provider.MySql)]
    public Task Devices_read_and_write_nested_columns(Provider provider) =>
        new NestedColumnTests().Devices_read_and_write_nested_shadow_and_renamed_columns(provider);
}
