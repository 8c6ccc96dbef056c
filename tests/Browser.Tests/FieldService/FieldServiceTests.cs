using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Chromium;
using Hhs.Node;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Browser.Tests.FieldService;

/// <summary>A working day in samples/FieldService. Tina has the jobs 1001 to 1004, of which the first and the last are Erika Mustermann's.</summary>
[Trait("Category", "Long")]
public sealed class FieldServiceTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IDisposable
{
    private const string Customer = "Mustermann", MyJobs = "[aria-label='My jobs'] a", Board = "tbody tr";
    private const string TitleSearch = "[aria-label='Search titles']", CustomerSearch = "[aria-label='Search customers']";

    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-field").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact(Timeout = Hang.Test)]
    public Task Work_done_offline_is_invoiced_once_and_an_erased_customer_is_on_no_disk() => RunAsync(postgres: null);

    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public async Task An_erased_customer_is_in_no_PostgreSQL_table()
    {
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        using var database = PostgresServer.Start();
        await RunAsync(database.ConnectionString);
    }

    private async Task RunAsync(string? postgres)
    {
        var firstBrowser = await chromium.StartAsync();
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);
        await using var app = new FieldServiceApp(_folder, postgres);
        await app.StartAsync();
        await using var tina = await Employee.LogInAsync(firstBrowser, app, "tina");
        await using var dora = await Employee.LogInAsync(await chromium.StartAsync(), app, "dora");
        await using var adam = await Employee.LogInAsync(await chromium.StartAsync(), app, "adam");
        Assert.Equal(403, await tina.StatusOfAsync("GET", "/api/audit"));
        Assert.Equal(403, await dora.StatusOfAsync("DELETE", "/api/customers/c0"));

        await tina.SeesJobsAsync(MyJobs, 1001, 1002, 1003, 1004);
        await adam.SeesAsync("Tina Okafor Online Up to date");
        await WorkOfflineAsync(tina);
        await DispatchAsync(dora);
        await adam.SeesAsync("Tina Okafor Offline Behind in sheets/1003 1 ");   // She also has one copy to erase.
        await adam.SeesAsync("Dora Klein Online Up to date");
        await WriteLateNoteAsync(dora);
        await ReturnAsync(tina);
        await adam.SeesAsync("Tina Okafor Online Up to date");
        await ReviewAsync(dora);
        await EraseAsync(app, postgres, tina, dora, adam);
        await AssignNewJobAsync(dora, tina);
        await WorkBeforeRuntimeAsync(tina, app.Runtime);
        await tina.ClickAsync("Log out");
        await tina.SeesAsync("User name");
    }

    private static async Task WorkOfflineAsync(Employee tina)
    {
        await OpenAsync(tina, 1001);
        await tina.ChooseAsync("Part", "Safety valve");
        await tina.GoOfflineAsync();
        await tina.Page.ReloadAsync();

        await tina.WriteNoteAsync("Mrs Mustermann reports a drip under the boiler.");
        await tina.ChooseAsync("Part", "Safety valve");
        await tina.FillAsync("[name=count]", "2");
        await tina.ClickAsync("Take part");
        await tina.SeesAsync("2 × Safety valve");
        await tina.AddPhotoAsync();
        await tina.ClickAsync("Close job");
        await tina.SeesAsync("Closed the job");
        await OpenAsync(tina, 1004);
        await tina.AddPhotoAsync();
        await OpenAsync(tina, 1002);
        await tina.WriteNoteAsync("Needs a second visit.");
        await tina.SeesAsync("unsaved");
    }

    private static async Task DispatchAsync(Employee dora)
    {
        // Only a few of the 2,000 jobs match, and the last of all is among them.
        await dora.FillAsync(TitleSearch, "THE TANK");
        await dora.FillAsync(CustomerSearch, "side work");
        await dora.SeesJobsAsync(Board, 1040, 1320, 1600, 1880, 2160, 2440, 2720, 3000);
        await dora.FillAsync(TitleSearch, "");
        await dora.FillAsync(CustomerSearch, "");

        await dora.ChooseAsync("Technician of 1002", "Tom Reyes");
        await dora.ClickAsync("Replace the thermostat", row: "Job 1003");
        await dora.WriteNoteAsync("Use the back door.");
        await dora.ClickAsync("Audit");
        await dora.SeesAsync("reassigned the job 1002");
    }

    // Tina's completion will reach the server before this note.
    private static async Task WriteLateNoteAsync(Employee dora)
    {
        await dora.ClickAsync("Jobs");
        await dora.ClickAsync("Service the boiler", row: "Job 1001");
        await dora.SeesAsync("Job 1001 · due");
        await dora.GoOfflineAsync();
        await dora.WriteNoteAsync("Check the chimney too.");
    }

    private static async Task ReturnAsync(Employee tina)
    {
        await tina.GoOnlineAsync("1 rejected");
        await tina.SeesJobsAsync(MyJobs, 1003, 1004);
        await tina.SeesAsync("Job 1002: Needs a second visit.");
        await tina.ClickAsync("Dismiss");
        await tina.NoLongerSeesAsync("not saved");
        await OpenAsync(tina, 1003);
        await tina.SeesAsync("Use the back door.");
        await tina.ChooseAsync("Part", "Safety valve, €24.50 (38 left)");
    }

    private static async Task ReviewAsync(Employee dora)
    {
        await dora.GoOnlineAsync("1 rejected");
        await dora.SeesAsync("Job 1001: Check the chimney too. This job is closed.");
        await dora.ClickAsync("Dismiss");
        await dora.NoLongerSeesAsync("chimney");
        await dora.ClickAsync("Audit");
        await dora.SeesAsync("Tina Okafor added a photo 1004");
        await dora.SeesAsync("Tina Okafor closed the job");
        await dora.SeesAsync("Dora Klein wrote a note");
        string[] audit =
        [
            "Dora Klein | reassigned the job | 1002", "Dora Klein | wrote a note | 1003",
            "Tina Okafor | added a photo | 1001", "Tina Okafor | added a photo | 1004",
            "Tina Okafor | closed the job | 1001", "Tina Okafor | took parts | 1001", "Tina Okafor | wrote a note | 1001",
        ];
        Assert.Equal(audit, (await dora.RowsAsync(3)).Order());
        await AssertOneInvoiceAsync(dora, "Erika Mustermann");
        await dora.ClickAsync("Jobs");
        await dora.ClickAsync("Service the boiler", row: "Job 1001");
        await dora.SeesPhotoAsync();
    }

    // Dora has the first photo on her screen meanwhile. Tina is offline with a second one, and with unsaved work on another customer's job.
    private static async Task EraseAsync(FieldServiceApp app, string? postgres, Employee tina, Employee dora, Employee adam)
    {
        StoreTraces name = new(Customer), firstPhoto = await PhotoOfAsync(app, 1001), secondPhoto = await PhotoOfAsync(app, 1004);
        await tina.GoOfflineAsync();
        await OpenAsync(tina, 1003);
        await tina.WriteNoteAsync("The thermostat is ordered.");
        await adam.ClickAsync("Customers");
        await adam.SeesAsync(Customer);
        StoreTraces[] all = [name, firstPhoto, secondPhoto];
        Assert.All(all, traces => Assert.NotEmpty(OnServer(traces)));
        foreach (var (employee, traces) in new[] { (tina, name), (tina, secondPhoto), (dora, name), (dora, firstPhoto), (adam, name) })
            Assert.NotEmpty(await OnDeviceAsync(employee, traces));

        await adam.ClickAsync("Erase", row: Customer);
        await adam.SeesAsync("The customer is erased.");
        Assert.All(all, traces => Assert.Empty(OnServer(traces)));
        await tina.GoOnlineAsync("all saved");
        await tina.SeesJobsAsync(MyJobs, 1003);
        foreach (var employee in (Employee[])[tina, dora, adam])
        {
            await employee.NoLongerSeesAsync(Customer);
            await Eventually.Holds(async () => await OnDeviceAsync(employee, all) is [], "the device has erased the customer");
        }

        await AssertOneInvoiceAsync(dora, "Erased customer");
        await dora.ClickAsync("Jobs");
        await dora.ClickAsync("Replace the thermostat", row: "Job 1003");
        await dora.SeesAsync("The thermostat is ordered.");
        Assert.All(all, traces => Assert.Empty(OnServer(traces)));

        string[] OnServer(StoreTraces traces) => [.. traces.InFolder(app.DataFolder), .. postgres is null ? [] : traces.InPostgres(postgres)];
    }

    private static async Task AssignNewJobAsync(Employee dora, Employee tina)
    {
        await dora.ClickAsync("Jobs");
        await dora.ChooseAsync("Status", "Assigned");
        await dora.SeesJobsAsync(Board, 1002, 1003, 1005);
        await dora.ClickAsync("New job");
        await dora.FillAsync("[name=title]", "Bleed the radiators");
        await dora.ChooseAsync("Customer", "Mill Hotel");
        await dora.ClickAsync("Create");
        await dora.SeesAsync("Bleed the radiators");
        await dora.NoLongerSeesAsync("Job 1005 ");
        await dora.ChooseAsync("Technician of", "Tina Okafor");
        await tina.SeesAsync("Bleed the radiators Mill Hotel");
    }

    // Tina has the sheet of job 1003 on her screen.
    private static async Task WorkBeforeRuntimeAsync(Employee tina, RuntimeGate runtime)
    {
        await RuntimeGate.WhenStoredAsync(tina.Page, "Bleed the radiators");
        using (runtime.Hold())
        {
            await tina.Page.ReloadAsync();
            await tina.SeesAsync("Bleed the radiators Mill Hotel");
            await tina.FillAsync("[name=note]", "On my way.");
            await tina.ClickAsync("Add note");
            await tina.SeesAsync("Starting…");
        }
        await tina.SeesAsync("On my way.");
        await tina.SeesAsync("Online · all saved");
    }

    private static async Task AssertOneInvoiceAsync(Employee dora, string customer)
    {
        await dora.ClickAsync("Invoices");
        await dora.SeesAsync($"1001 {customer} €");
        Assert.Equal([$"No. 1 | 1001 | {customer} | €138.00"], await dora.RowsAsync(4));
    }

    private static async Task OpenAsync(Employee technician, int job)
    {
        await technician.ClickAsync($"Job {job}");
        await technician.SeesAsync($"Job {job} · due");
    }

    private static async Task<StoreTraces> PhotoOfAsync(FieldServiceApp app, int job)
    {
        var node = app.Services.GetRequiredService<HhsNode>();
        var sheet = await node.OpenAsync((await node.Objects.IdOfAsync($"sheets/{job}"))!.Value);
        var fields = await sheet.AskAsync<PlainValue>(new ObjectMessages.GetValue());
        return new StoreTraces().WithFile(Attachment.FindIn(fields.Value)[0], File.ReadAllBytes(Employee.Photo));
    }

    private static async Task<string[]> OnDeviceAsync(Employee employee, params StoreTraces[] wanted) =>
    [
        .. from file in await employee.ReadStoreAsync()
           let bytes = PageStoreFile.Unpack(Convert.FromBase64String(file.Value))
           from traces in wanted
           from place in traces.InBytes(file.Key, bytes)
           select place,
    ];
}
