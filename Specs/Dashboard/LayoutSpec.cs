namespace ActorUdp.Specs.Dashboard;

/// <summary>The page and its help in a real browser, in narrow windows and by keyboard.</summary>
[Trait("Category", "Slow")]
public sealed class LayoutSpec(Chromium chromium) : IClassFixture<Chromium>
{
    // Words and addresses that the browser has put on two lines, although each would fit on one.
    private const string BrokenWords = """
        {
          const broken = [];
          const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
          while (texts.nextNode()) {
            for (const { 0: word, index } of texts.currentNode.data.matchAll(/\S+:\d+|[\p{L}\d]+/gu)) {
              const range = new Range();
              range.setStart(texts.currentNode, index);
              range.setEnd(texts.currentNode, index + word.length);
              const parts = [...range.getClientRects()];
              const width = parts.reduce((sum, part) => sum + part.width, 0);
              const isVisible = texts.currentNode.parentElement.checkVisibility();
              if (isVisible && new Set(parts.map(part => part.top)).size > 1 && width < innerWidth - 80)
                broken.push(word);
            }
          }
          const addresses = [...document.querySelectorAll('bdi')].filter(name => name.offsetWidth < innerWidth / 2);
          [...broken, ...addresses.filter(name => name.offsetHeight > 30).map(name => name.textContent)]
        }
        """;

    private const string IsFocusVisible = """
        {
          const focused = document.activeElement;
          const box = focused.getClientRects()[0];
          const top = Math.max(0, box.top);
          focused.contains(document.elementFromPoint(box.left + box.width / 2, (top + Math.min(innerHeight, box.bottom)) / 2))
        }
        """;

    private static readonly int[] _widths = [390, 768, 1280];

    [BrowserFact]
    [Trait("Runs", "Audit")]
    public async Task No_word_is_broken_and_each_stop_of_Tab_is_visible()
    {
        await using var shop = await Shop.Start("actor-udp.fast-failover = on", type: "customerAccounts");
        var node = await WebNode.Start(system: shop.Caller.System);
        await using var server = node.Server;
        await shop.Load(seconds: 10, perSecond: 20, number => new PlaceOrder($"{number}"));
        shop.Network.Isolate("b");
        await shop.Load(seconds: 10, perSecond: 20, number => new PlaceOrder($"{number}"));
        await using var page = await chromium.Open(node.Page);
        await page.Until("document.querySelectorAll('#summary a[href]').length > 1");

        foreach (var width in _widths)
        {
            await page.Resize(width);
            await AssertFits(page, width);
            await page.Evaluate("document.querySelector('#summary a').focus()");
            List<string> stops = [];
            while (await page.Evaluate<bool>("document.activeElement !== document.body"))
            {
                stops.Add(await page.Evaluate<string>("document.activeElement.id || document.activeElement.textContent"));
                Assert.True(await page.Evaluate<bool>(IsFocusVisible), $"'{stops[^1]}' is invisible at {width} px.");
                await page.Tab.Keyboard.PressAsync("Tab");
            }
            Assert.Superset(new HashSet<string> { "figures", "Loss", "a:9000", "events" }, stops.ToHashSet());
        }
        Assert.Empty(page.Errors);
        foreach (var member in shop.Network.Nodes)
            await shop.Network.Crash(member.Name);
    }

    [BrowserFact]
    public async Task The_keyboard_chooses_a_peer_and_a_moment_of_its_charts()
    {
        await using var node = await WebNode.Start();
        var other = node.StartOther("stock").LocalAddress;
        await node.Udp.ConnectAsync(other);
        await using var page = await chromium.Open(node.Page);
        await page.UntilGreen();

        await page.Tab.FocusAsync("#peers tbody button");
        await page.Tab.Keyboard.PressAsync("Enter");
        Assert.Equal([other.HostAndPort], await page.Texts("#subject"));
        await page.Tab.FocusAsync("#figures");
        await page.Tab.Keyboard.PressAsync("ArrowLeft");
        Assert.EndsWith(" ago", Assert.Single(await page.Texts("#moment")), StringComparison.Ordinal);

        // The button disappears, and must not take the focus with it.
        await page.Tab.FocusAsync("#all");
        await page.Tab.Keyboard.PressAsync("Enter");
        Assert.Equal(["All peers"], await page.Texts("#subject"));
        Assert.True(await page.Evaluate<bool>(IsFocusVisible));
    }

    [BrowserFact]
    public async Task The_help_fits_into_each_window()
    {
        await using var node = await WebNode.Start();
        await using var page = await chromium.Open($"{node.Page}/{PageFiles.Manual}");

        foreach (var width in _widths)
        {
            await page.Resize(width);
            await AssertFits(page, width);
        }
        Assert.Empty(page.Errors);
    }

    private static async Task AssertFits(OpenPage page, int width)
    {
        Assert.InRange(await page.Evaluate<int>("document.documentElement.scrollWidth"), 0, width);
        var broken = await page.Evaluate<string[]>(BrokenWords);
        Assert.True(broken is [], $"Broken at {width} px: {string.Join(", ", broken)}");
    }
}
