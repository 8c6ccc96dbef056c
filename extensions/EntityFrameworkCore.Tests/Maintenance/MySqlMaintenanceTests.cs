namespace Hhs.EntityFrameworkCore.Tests.Maintenance;

/// <summary>Runs this folder's tests on MySQL.</summary>
[Trait("Category", "Long")]
public sealed class MySqlMaintenanceTests
{
    [Fact(Timeout = Hang.Test)]
    public Task A_row_that_left_the_scope_leaves_the_files_of_a_device() =>
        new MaintenanceTests().A_row_that_left_the_scope_of_an_offline_device_leaves_its_files_after_the_schedule(Provider.MySql);
}
