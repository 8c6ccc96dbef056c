namespace Hhs.EntityFrameworkCore.Tests.Values;

/// <summary>Runs this folder's tests on MySQL.</summary>
[Trait("Category", "Long"), Trait("Category", "Release")]
public sealed class MySqlValuesTests
{
    [Fact(Timeout = Hang.Test)]
    public Task Many_values_in_turn_are_stored_as_the_apps_SaveChanges_stores_them_or_are_refused() =>
        new SameValueTests().Many_values_in_turn_are_stored_as_the_apps_SaveChanges_stores_them_or_are_refused(Provider.MySql, seed: 5);
}
