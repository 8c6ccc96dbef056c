namespace Hhs.EntityFrameworkCore.Tests.Mapping;

/// <summary>Runs this folder's tests on MySQL.</summary>
[Trait("Category", "Long")]
public sealed class MySqlMappingTests
{
    [Fact(Timeout = Hang.Test)]
    public Task A_scope_gets_each_of_its_rows_once() =>
        new QueryTests().A_scope_gets_each_of_its_rows_once_with_parents_first_and_references_as_keys(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task Rows_are_found_only_by_their_exact_scope_and_key() =>
        new QueryTests().Rows_with_text_Guid_and_converted_keys_are_found_only_by_their_exact_scope_and_key(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task A_map_that_is_newer_than_the_tables_pauses_all_scopes() =>
        new StorageTests().A_map_that_is_newer_than_the_tables_pauses_all_scopes(Provider.MySql);

    [Fact(Timeout = Hang.Test)]
    public Task Values_from_a_device_survive_the_database() =>
        new ValueTests().Values_from_a_device_survive_the_database_and_a_map_and_then_compare_as_equal(Provider.MySql);
}
