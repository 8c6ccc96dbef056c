using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests.Items;

public sealed class DeviceNumbersTests
{
    [Fact]
    public void Numbers_that_are_changed_and_saved_in_any_order_equal_a_dictionary()
    {
        var (random, numbers, expected) = (new Random(1), new DeviceNumbers(), new Dictionary<KeyId, long>());
        KeyId[] devices = [.. Enumerable.Range(0, 40).Select(device => new KeyId(ContentHash.Of([(byte)device])))];
        for (int number = 1; number <= 200; number++)
        {
            var device = devices[random.Next(devices.Length)];
            (numbers, expected[device]) = (numbers.SetItem(device, number), number);
            if (random.Next(8) == 0) numbers = new(numbers.Rows);

            Assert.True(DeviceNumbers.AreSorted(numbers.Rows.Span));
            Assert.Equal(expected.Count * DeviceNumbers.RowBytes, numbers.Rows.Length);
            Assert.Equal(expected, numbers.ToDictionary());
            Assert.Equal(devices.Select(each => expected.GetValueOrDefault(each)), devices.Select(each => numbers[each]));
        }
    }
}
