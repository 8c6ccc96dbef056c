namespace Hhs.EntityFrameworkCore.Tests.Orders;

/// <summary>Runs this folder's test on MySQL.</summary>
[Trait("Category", "Long")]
public sealed class MySqlOrdersAppTests
{
    [Fact(Timeout = Hang.Test)]
    public Task Offline_a_representative_adds_and_changes_orders() =>
        new OrdersAppTests().Offline_a_representative_adds_an_order_with_its_lines_changes_a_quantity_and_deletes_a_line(Provider.MySql);
}
