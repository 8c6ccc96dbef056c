namespace Hhs.Browser.Tests.Chromium;

/// <summary>The script push-worker.js, with a mock of Safari's notifications, which ignore their tag.</summary>
[Trait("Category", "Long")]
public sealed class PushWorkerTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task Each_message_shows_a_notification_and_closes_the_earlier_ones()
    {
        var page = await chromium.OpenAsync(await chromium.StartAsync());
        await CheckedSite.RunAsync(page, """
            const shown = new Set(), push = () => new Promise(waitUntil => onpush({ waitUntil }));
            let count = 0;
            window.registration = {
              showNotification: async () => shown.add(++count),
              getNotifications: async () => [...shown].map(number => ({ close: () => shown.delete(number) })),
            };
            await import('/push-worker.js');
            for (let message = 0; message < 3; message++) await push();
            same([...shown], [3]);

            registration.getNotifications = () => Promise.reject(new Error('says the test'));
            await push();
            same([...shown], [3, 4]);
            """);
    }
}
