// A carer's device. It runs one command, tries to sync, and prints her visits. Start it in this folder with: dotnet run -- 1
using Hhs.Actors.Node;
using HomeCare.Device;

const string Usage = """
    Usage: CARER [tick TASK | note VISIT TEXT | complete VISIT | add CLIENT START [TASK...] | dismiss]
    CARER is her id, such as 1. Set CARE_SERVER to the app's URL, and CARE_PASSWORD to her password.
    """;
if (args is not [var carer, .. var command] || !int.TryParse(carer, out _)) return Fail(Usage);
if (!Uri.TryCreate(Environment.GetEnvironmentVariable("CARE_SERVER"), UriKind.Absolute, out var server)) return Fail(Usage);

await using var phone = new Phone($"carer{carer}.hhs-data", server, carer, Environment.GetEnvironmentVariable("CARE_PASSWORD") ?? "");
try
{
    // A new device has no rows to work on yet.
    if (await phone.Visits.CountAsync() == 0) await phone.Peer.SyncAsync(TimeSpan.FromSeconds(10));
    if (!await RunAsync()) return Fail($"There is no such command or row.\n{Usage}");
    Console.WriteLine(await phone.Peer.SyncAsync(TimeSpan.FromSeconds(10)) ? "Synced." : "Not synced. Your work stays on this device.");
    await PrintAsync();
    return 0;
}
catch (HhsException error)
{
    return Fail(error.Message);
}

async Task<bool> RunAsync()
{
    switch (command)
    {
        case []: return true;
        case ["tick", var task]: return await phone.TickAsync(task) is not null;
        case ["note", var visit, var text]: return await phone.NoteAsync(visit, text) is not null;
        case ["complete", var visit]: return await phone.CompleteAsync(visit) is not null;
        case ["add", var client, var time, .. var tasks] when DateTime.TryParse(time, out var start):
            await phone.AddVisitAsync(client, start, tasks);
            return true;
        case ["dismiss"]:
            await phone.Rows.DismissRejectedAsync();
            return true;
        default: return false;
    }
}

async Task PrintAsync()
{
    var clients = await phone.Clients.ToDictionaryAsync();
    foreach (var (key, visit) in (await phone.Visits.ToDictionaryAsync()).OrderBy(pair => pair.Value.Start))
    {
        Console.WriteLine($"{key}  {visit.Start:yyyy-MM-dd HH:mm}  {clients.GetValueOrDefault(visit.ClientId)?.Name}  {visit.Status}  {visit.Notes}");
        foreach (var (taskKey, task) in await phone.Tasks.WhereAsync(t => t.VisitId, key))
            Console.WriteLine($"  [{(task.Done ? 'x' : ' ')}] {taskKey}  {task.Text}");
    }
    foreach (var write in await phone.Rows.RejectedAsync()) Console.WriteLine($"NOT SAVED {write.Key}: {write.Reason} {write.Item}");
}

static int Fail(string message)
{
    Console.Error.WriteLine(message);
    return 1;
}
