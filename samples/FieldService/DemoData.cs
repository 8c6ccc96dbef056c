using Microsoft.AspNetCore.Identity;
using Microsoft.EntityFrameworkCore;

namespace FieldService;

/// <summary>Fills a new app with four users and 2,000 jobs, if the setting <c>DemoPassword</c> is given. All names are made up.</summary>
internal sealed class DemoData(SyncedData data, IServiceProvider services, IConfiguration settings) : IHostedService
{
    private static readonly string[] Titles =
        ["Service the boiler", "Fix a leaking radiator", "Replace the thermostat", "Inspect the heat pump", "Descale the tank", "Flush pipes", "Test gas line"];
    private static readonly string[] Places = ["Harbour", "Linden", "Mill", "Orchard", "Quarry", "Riverside", "Station", "Willow"];
    private static readonly string[] Trades = ["Bakery", "Dental Clinic", "Hotel", "School", "Workshop"];

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await using var scope = services.CreateAsyncScope();
        var users = scope.ServiceProvider.GetRequiredService<UserManager<IdentityUser>>();
        if (settings["DemoPassword"] is not { } password || await users.Users.AnyAsync(cancellationToken)) return;
        var roles = scope.ServiceProvider.GetRequiredService<RoleManager<IdentityRole>>();
        foreach (string role in (string[])[Roles.Technician, Roles.Dispatcher, Roles.Admin]) await roles.CreateAsync(new(role));

        await AddUserAsync("adam", new("Adam Novak", Roles.Admin));
        await AddUserAsync("dora", new("Dora Klein", Roles.Dispatcher));
        await AddJobsAsync(await AddUserAsync("tina", new("Tina Okafor", Roles.Technician)), await AddUserAsync("tom", new("Tom Reyes", Roles.Technician)));
        await AddPartsAsync();

        async Task<string> AddUserAsync(string login, Person person)
        {
            var user = new IdentityUser(login);
            if (await users.CreateAsync(user, password) is { Succeeded: false } failure) throw new InvalidOperationException($"DemoPassword: {failure}");
            await users.AddToRoleAsync(user, person.Role);
            await data.Staff.PutAsync(user.Id, person, cancellationToken);
            return user.Id;
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private async Task AddJobsAsync(string tina, string tom)
    {
        Customer[] customers =
        [
            new("Erika Mustermann", "17 Heather Close"),
            .. Places.SelectMany(place => Trades.Select((trade, i) => new Customer($"{place} {trade}", $"{(i * 7) + 3} {place} Road"))),
        ];
        await data.Customers.PutAsync(customers.Index().ToDictionary(each => $"c{each.Index}", each => each.Item));

        string[] technicians = [tina, tina, tina, tina, tom];
        var today = DateOnly.FromDateTime(DateTime.Today);
        await data.Board.PutAsync(Enumerable.Range(0, 2000).ToDictionary(i => $"{1001 + i}", i =>
        {
            int customer = i is 0 or 3 ? 0 : 1 + (i * 11 % (customers.Length - 1));
            return new Job(Titles[i % Titles.Length], $"c{customer}", customers[customer], today.AddDays(i / 8), technicians.ElementAtOrDefault(i));
        }));
    }

    private Task<int> AddPartsAsync() => data.Parts.PutAsync(new Dictionary<string, Part>
    {
        ["gasket"] = new("Gasket set", Cents: 6_90, Delivered: 200),
        ["pump"] = new("Circulation pump", Cents: 189_00, Delivered: 6),
        ["thermostat"] = new("Thermostat", Cents: 74_00, Delivered: 15),
        ["valve"] = new("Safety valve", Cents: 24_50, Delivered: 40),
    });
}
